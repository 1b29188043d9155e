/* A further guard's connections to the first guard, which has the job's lease and undo log. All functions are thread-safe. */
#ifndef FULCRUM_FIRST_GUARD_H
#define FULCRUM_FIRST_GUARD_H

#include "lease.h"
#include "parts.h"

/* The lease of the job, as a further part follows it. */
extern const struct lease following_lease;

/*
 * Prepares the connections. If an earlier guard has left a deadline, lets the first guard withdraw the lease.
 * `sync_part` waits until the servers have the files of this part, and returns false if the keeper ends meanwhile.
 */
void first_guard_start(const char *address, int position, long timeout_millis, struct guard_state *state, bool (*sync_part)(void));

/* Connects to the guard of the first part's copy that a move has brought. Returns false after a failure. */
bool first_guard_join(const char *move);

/* Returns whether the changes of this part must go to the first guard. */
bool first_guard_is_joined(void);

/* Sends a request, and waits for the answer. Returns false if no other node can restart the job any more. */
bool first_guard_ask(const struct request *request, const void *data, struct answer *answer);

#endif
