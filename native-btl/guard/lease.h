/* The lease of a protected job. ImageLease.java has its names. All functions are thread-safe. */
#ifndef FULCRUM_LEASE_H
#define FULCRUM_LEASE_H

#include <stdbool.h>

#include "guard_state.h"

struct lease {
	/* Allows other nodes to restart the job if the renewals stop. Returns false if a part has no deadline. */
	bool (*protect)(void);

	/* Returns when the file server has confirmed that no other node has taken the job. */
	void (*confirm)(void);

	/* Returns when all parts have synced their files, and have shown that they still run. */
	void (*sync_parts)(void);

	/* Returns when no other node can restart the job. */
	void (*withdraw)(const char *cause);

	/* Lets the keeper end the job now, so that it restarts from its checkpoint. Returns false if it has none. */
	bool (*abandon)(void);
};

/* The lease as the first guard sees it. */
extern const struct lease own_lease;

/* Takes over a lease in a directory for all parts of the job, and starts the thread that renews it. */
void lease_start(const char *directory, const char *name, long timeout_millis, int part_count, struct guard_state *state);

#endif
