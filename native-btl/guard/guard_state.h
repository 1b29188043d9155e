/* The descriptors and the state that a guard shares with its keeper and the runtime. */
#ifndef FULCRUM_GUARD_STATE_H
#define FULCRUM_GUARD_STATE_H

#include <linux/seccomp.h>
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
	struct seccomp_notif received;	   /* the kernel stores each call here, so the next guard learns its id */
	uint64_t earlier_id;		   /* of the call before it */
};

#endif
