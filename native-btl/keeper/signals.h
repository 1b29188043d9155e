/* Helpers for processes that stand in for another process, and so must pass on its signals and its end. */
#ifndef FULCRUM_SIGNALS_H
#define FULCRUM_SIGNALS_H

#include <signal.h>
#include <stdbool.h>

/* Removes a pending, blocked signal. Returns false if the signal was not pending. */
bool take_pending(int number);

/* Carries out the default action of a blocked signal. */
void act_by_default(int number);

/* Converts a result of waitid(2) to a status of wait(2). */
int wait_status(const siginfo_t *end);

/* Ends this process with a status of wait(2), without a core file. */
__attribute__((noreturn)) void end_like(int status);

#endif
