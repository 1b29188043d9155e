/* fulcrum-run stands in for a job on another node: it passes on signals, and it stops and ends together with the job. */
#ifndef FULCRUM_STAND_IN_H
#define FULCRUM_STAND_IN_H

#include "channel.h"

/* Stands in for a job that has started. `name` is NODE:PID. All signals must be blocked. */
_Noreturn void stand_in(const struct job_start *start, const char *name);

#endif
