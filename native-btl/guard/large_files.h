/*
 * Saves a large file that the job can overwrite. One copy serves many logs, and each log adds the blocks that differ from
 * it. The caller must hold `changes_lock`.
 */
#ifndef FULCRUM_LARGE_FILES_H
#define FULCRUM_LARGE_FILES_H

#include <stdbool.h>
#include <stdint.h>

#include "target.h"

/* Follows the beginning of a log. */
void large_files_begin(void);

/*
 * Lets the log have the first `bytes` of a file. If more than `max_changed_bytes` differ from the copy, makes a new one.
 * Returns the number of bytes in the new records, or -1 with errno.
 */
int64_t large_file_save(const struct target *file, uint64_t serial, off_t bytes, int64_t max_changed_bytes);

/* Writes the blocks that differ into the copies. No earlier log may be needed any more. */
void large_files_update(void);

#endif
