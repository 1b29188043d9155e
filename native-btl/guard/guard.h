/* The guard of a protected job (docs/engineers/checkpoints.md). It records each change of a file before the change. */
#ifndef FULCRUM_GUARD_H
#define FULCRUM_GUARD_H

#include "filter.h"
#include "guard_state.h"

/* Lets the calling process end at the deadline in a file with a guard_state. The process never touches storage for that. */
void guard_follow_deadline(int state_file);

/* After guard_follow_deadline, waits until the end of the job's first process can no longer be taken back. */
void guard_await_end(void);

/*
 * Serves a job until its keeper has ended. The words end with zero bytes: the keeper's pid, the directory of the
 * checkpoint, the name of its lease, the timeout of the lease in milliseconds, the copy limit in bytes, the position of the
 * part, the number of parts, the address of the first part, and then the paths that the undo log leaves out.
 */
__attribute__((noreturn)) void guard_run(char *words, long count);

#endif
