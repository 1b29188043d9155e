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
#include "writers.h"

#define TO_THE_END INT64_MAX

/* Forgets what the earlier log has. The new log may copy at most this many bytes of files. */
void changes_begin(pid_t keeper, int64_t copy_limit_bytes);

/* Logs what has become of the files of earlier calls. Returns whether a further check must follow soon. */
bool changes_check(void);

/*
 * Precedes a change of the bytes in a range. With an empty range, only the size, the mode or the time may change. `use` is
 * for writers_note.
 */
void before_content(struct target *file, int64_t from, int64_t to, unsigned use);

/*
 * Replaces before_content for a descriptor if the log needs nothing more for any change from this offset on. Returns
 * false otherwise. `use` is USE_WRITE or USE_STREAM.
 */
bool before_covered_content(pid_t tid, int fd, int64_t from, unsigned use);

void before_creation(const struct target *name, bool is_directory, unsigned use);
void before_link(struct target *file, const struct target *name);
void before_removal(struct target *name, bool is_directory);
void before_rename(struct target *from, struct target *to, unsigned flags);

#endif
