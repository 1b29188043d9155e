/*
 * A job with a job network has one step in the site's Slurm, with one task per node: the holder. A further part lives in
 * the control groups of its holder (docs/engineers/parts.md). The first part lives in those of the proxy.
 */
#ifndef FULCRUM_HOLDER_H
#define FULCRUM_HOLDER_H

#include <sys/types.h>

/* Starts the step. Returns the pid of its srun, or -1. */
pid_t holder_start_all(const char *job);

/* argv has this program, "hold", and the id of the job in Fulcrum. */
__attribute__((noreturn)) void holder_run(char **argv);

#endif
