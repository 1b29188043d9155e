/* The guard of a protected job (docs/engineers/checkpoints.md). It records each change of a file before the change. */
#ifndef FULCRUM_GUARD_H
#define FULCRUM_GUARD_H

#include <stdint.h>

/* The descriptors of a guard. Guard.java has the same numbers. */
enum { GUARD_LISTENER = 10, GUARD_STATE, GUARD_KEEPER, GUARD_ORDERS, GUARD_ORDERS_OF_RUNTIME };

/* The content of GUARD_STATE, a file in memory. The keeper and the runtime read it. */
struct guard_state {
	int64_t deadline_nanos; /* of CLOCK_BOOTTIME; the keeper ends the job then. 0 means never */
	int64_t is_protected;	/* true while the lease allows a restart */
	char cause[1008];	/* why the protection was last withdrawn */
};

/* Installs the filter in the calling process, which must be root. Returns the listener, or -1. */
long guard_install_filter(void);

/* Lets the calling process end at the deadline in a file with a guard_state. The process never touches storage for that. */
void guard_follow_deadline(int state_file);

/* After guard_follow_deadline, waits until the end of the job's first process can no longer be taken back. */
void guard_await_end(void);

/*
 * Serves a job until its keeper has ended. The words end with zero bytes: the keeper's pid, the directory of the
 * checkpoint, the name of its lease, the timeout of the lease in milliseconds, the copy limit in bytes, and then the
 * paths that the undo log leaves out.
 */
__attribute__((noreturn)) void guard_run(char *words, long count);

#endif
