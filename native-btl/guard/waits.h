/*
 * Continues the waits that only the tracing has ended. The kernel wakes a traced thread even for a signal that it
 * ignores, and calls such as epoll_wait(2) then fail with EINTR. A write to a full pipe is cut short.
 * Used by the tracer's thread.
 */
#ifndef FULCRUM_WAITS_H
#define FULCRUM_WAITS_H

#include <stdbool.h>
#include <sys/types.h>
#include <sys/user.h>

/* Notes whether a thread sleeps. A continued wait ends late by at most the time between two samples. */
void waits_sample(pid_t tid);

/*
 * Lets a stopped thread wait for the rest of its timeout, or write the rest of its bytes. `signal` is 0 if the tracer has
 * stopped the thread. Returns true if the thread runs again, and will stop again soon.
 */
bool waits_continue(pid_t tid, int signal, const struct user_regs_struct *stopped);

#endif
