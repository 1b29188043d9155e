/* Requests of fulcrum-run and its relay to the runtime of their own node. Any thread may call these functions. */
#ifndef FULCRUM_CALLER_NODE_H
#define FULCRUM_CALLER_NODE_H

#include <signal.h>
#include <stdbool.h>

#define JOB_ID_BYTES 32

/* Reports that this process stands in for the job NODE:PID. Returns false if the node does not answer. */
bool node_announce(const char *name);

/* Finds the id of the job NODE:PID. Returns false if no node answers. */
bool node_find_job(const char *name, char id[JOB_ID_BYTES]);

/* Returns true if a shutdown of this node may have sent a signal. */
bool node_may_shut_down(const siginfo_t *signal);

/* Sends a signal to all processes of a job. */
void node_signal_job(const char *id, int number);

/* Waits for the end of a job. Returns its status as a shell reports it, or -1 if the job is lost. */
int node_await_job(const char *id);

#endif
