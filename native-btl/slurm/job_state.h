/* Asks the node about a job that has started in another process than this one. */
#ifndef FULCRUM_JOB_STATE_H
#define FULCRUM_JOB_STATE_H

#include <stdbool.h>
#include <sys/types.h>

/* BatchProxy.java finds the proxy or the holder of a job by this variable. The node reads the variables of the last execve(2). */
#define AWAITED_JOB "FULCRUM_AWAITED_JOB"

struct job_state {
	pid_t pid; /* the first process, if it runs on this node */
	bool has_answered, is_moving, has_ended, has_network;
	int exit_status;
};

/* All fields are 0 if the node does not answer. If the job is stored, the question lets the node resume it. */
struct job_state job_state_ask(const char *id);

/* For a holder after SIGTERM: returns whether the node may still store the job, so that its tasks must not get the signal yet. */
bool job_state_delays_signal(void);

/* Returns whether the caller's job still runs in Slurm, and has got the signal of --signal before its last requeue. */
bool job_state_was_warned(void);

/* Opens the file into which the keeper of the caller's job will write its status. Returns -1 if there is none. */
int job_state_open_status(void);

/* Returns the status of wait(2) without the node: from that file, or from the first process if it is a zombie. Else -1. */
int job_state_read_status(int file, pid_t first);

#endif
