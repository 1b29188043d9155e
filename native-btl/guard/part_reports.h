/* The files that the further parts can write, as they have last reported. The caller must hold `changes_lock`. */
#ifndef FULCRUM_PART_REPORTS_H
#define FULCRUM_PART_REPORTS_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "part_set.h"

/* Replaces the report of a part, and takes over the memory of its sorted inode numbers. */
void part_reports_take(int position, uint64_t *inodes, size_t count);

/* Returns the further parts that have last reported that they can write a file. */
struct part_set further_parts_holding(ino_t inode);

#endif
