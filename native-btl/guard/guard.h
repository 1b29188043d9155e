/* The guard of a protected job (docs/engineers/checkpoints.md). It records each change of a file before the change. */
#ifndef FULCRUM_GUARD_H
#define FULCRUM_GUARD_H

#include <stdbool.h>
#include <stdint.h>

/* The descriptors of a guard. Guard.java has the same numbers. Only the first of several parts has GUARD_PARTS. */
enum { GUARD_LISTENER = 10, GUARD_STATE, GUARD_KEEPER, GUARD_ORDERS, GUARD_ORDERS_OF_RUNTIME, GUARD_PARTS };

enum { GUARD_MOVE_BYTES = 120 };

/* The content of GUARD_STATE, a file in memory. The keeper and the runtime read it. */
struct guard_state {
	int64_t deadline_nanos; /* of CLOCK_BOOTTIME; the keeper ends the job then. 0 means never */
	int64_t is_protected;	/* true while the lease allows a restart */
	char cause[1008];	/* why the protection was last withdrawn */
	int64_t has_synced_end; /* true if the part has died, and the servers have all that it has written */
	char first_move[GUARD_MOVE_BYTES]; /* in a further part, the move that has brought the first part */
};

/* Installs the filter in the calling process, which must be root. Returns the listener, or -1. */
long guard_install_filter(void);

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

/* The following functions are for the guard's own threads. */

/* Returns false if the keeper has ended, or is ending. */
bool guard_has_keeper(void);

/* Ends the guard if the keeper has ended. */
void guard_exit_with_keeper(void);

/* Waits until the servers have the files of this part. Returns false if the keeper ends meanwhile. */
bool guard_sync_part(void);

#endif
