/*
 * fulcrum-relay: the child of fulcrum-run that uses the channel while the job runs. It is a separate process for two
 * reasons. It shows which signals were sent to the whole process group, because it gets only these. And it relays the
 * output of the job's children after fulcrum-run has ended.
 */
#ifndef FULCRUM_RELAY_PROCESS_H
#define FULCRUM_RELAY_PROCESS_H

#include "channel.h"

/* A message to fulcrum-run: the job has stopped or ended. */
struct job_report {
	int status;	       /* as of wait(2) */
	bool output_continues; /* false if fulcrum-run must end the relay */
};

/* Relays for the job NODE:PID. Receives each siginfo_t from fulcrum-run over `socket`, and sends reports. */
_Noreturn void run_relay_process(const struct job_start *start, const char *name, int socket);

/* Lets a later job outlive its connection from its start, and follows it through restarts. Must precede the remote start. */
void relay_detach_at_start(void);

#endif
