/*
 * Continues the waits that only the tracing has ended. The kernel wakes a traced thread even for a signal that it
 * ignores, and calls such as epoll_wait(2) then fail with EINTR. Used by the tracer's thread.
 */
#ifndef FULCRUM_WAITS_H
#define FULCRUM_WAITS_H

#include <stdbool.h>
#include <sys/types.h>
#include <sys/user.h>

/* Notes whether a thread sleeps. A continued wait ends late by at most the time between two samples. */
void waits_sample(pid_t tid);

/*
 * Changes the registers of a stopped thread, so that it waits for the rest of its timeout. `signal` is 0 if the tracer has
 * stopped the thread. Returns false if the registers must stay.
 */
bool waits_continue(pid_t tid, int signal, struct user_regs_struct *registers);

#endif
