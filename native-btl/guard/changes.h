/*
 * Decides what the undo log needs before a change. Used by one thread.
 *
 * The guard never learns whether a call has succeeded. So each record is also right if its call fails, or never runs.
 */
#ifndef FULCRUM_CHANGES_H
#define FULCRUM_CHANGES_H

#include <stdbool.h>
#include <stdint.h>

#include "target.h"

#define TO_THE_END INT64_MAX

/* Forgets what the earlier log has. The new log may copy at most this many bytes of files. */
void changes_begin(int64_t copy_limit_bytes);

/* Precedes a change of the bytes in a range. With an empty range, only the size, the mode or the time may change. */
void before_content(const struct target *file, int64_t from, int64_t to);

void before_creation(const struct target *name, bool is_directory);
void before_link(const struct target *file, const struct target *name);
void before_removal(const struct target *name, bool is_directory);
void before_rename(const struct target *from, const struct target *to, unsigned flags);

#endif
