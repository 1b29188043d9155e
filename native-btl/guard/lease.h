/* The lease of a protected job. ImageLease.java has its names. All functions are thread-safe. */
#ifndef FULCRUM_LEASE_H
#define FULCRUM_LEASE_H

#include <stdbool.h>

#include "guard.h"

/* Takes over a lease in a directory, and starts the thread that renews it. */
void lease_start(const char *directory, const char *name, long timeout_millis, struct guard_state *state);

/* Allows other nodes to restart the job if the renewals stop. */
void lease_protect(void);

/* Returns when the file server has confirmed that no other node has taken the job. */
void lease_confirm(void);

/* Returns when no other node can restart the job. */
void lease_withdraw(const char *cause);

/* Lets the keeper end the job now, so that it restarts from its checkpoint. Returns false if it has none. */
bool lease_abandon(void);

#endif
