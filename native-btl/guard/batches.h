/*
 * Lets a burst of creations in a new directory tree share their syncs (docs/engineers/checkpoints.md). The caller must
 * hold `changes_lock`.
 */
#ifndef FULCRUM_BATCHES_H
#define FULCRUM_BATCHES_H

#include <stdbool.h>
#include <stdint.h>

#include "target.h"

/* Precedes the record of a creation. Returns whether the call need not wait for that record. */
bool batch_covers(const struct target *name, bool is_mkdir);

/* Returns the time at which the open batch must end; INT64_MAX if there is none. Needs no lock. */
int64_t batch_end_millis(void);

/* Ends the open batch, if there is one. The log then needs a sync. */
void batch_end(void);

#endif
