/*
 * Lets a traced thread continue a call with other arguments than its program has given. The thread makes the call in the
 * finish code, which needs no tracer. The runtime uses the same code and frames, so a checkpoint can interrupt the call again.
 * Used by the tracer's thread.
 */
#ifndef FULCRUM_CALL_FRAMES_H
#define FULCRUM_CALL_FRAMES_H

#include <stdbool.h>
#include <sys/types.h>
#include <sys/user.h>

/*
 * Gives a stopped thread the registers `next`. A positive result in `stopped` is added to the final result. The thread stays as
 * it is if its stack is full. Returns true if the thread runs, because it must first map the finish code.
 */
bool call_frames_enter(pid_t tid, const struct user_regs_struct *stopped, const struct user_regs_struct *next);

/* Must get each status of waitpid(2) first. Returns true if the thread runs again, and will stop again soon. */
bool call_frames_handle(pid_t tid, int status);

#endif
