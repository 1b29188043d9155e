/* Saves old bytes without copying them, on file systems that can share blocks (reflinks). Used by one thread. */
#ifndef FULCRUM_CLONES_H
#define FULCRUM_CLONES_H

#include "target.h"

/*
 * Clones a range of a file, waits for the disk, and adds the record. The range must begin at a block, and end at a block or
 * with the file. Returns false if the bytes must be copied.
 */
bool clone_save(const struct target *file, uint64_t serial, off_t from, off_t bytes);

/* Records that a saved file begins with the old bytes of a range. */
void clone_record(const struct target *file, uint64_t serial, const char *place, off_t from, off_t bytes);

#endif
