/* The files that the present undo log knows. A reused inode number gets a new entry. Used by one thread. */
#ifndef FULCRUM_KNOWN_FILES_H
#define FULCRUM_KNOWN_FILES_H

#include <stdbool.h>
#include <stdint.h>

#include "target.h"

/* The facts in an observation. Observation.java describes them. */
enum {
	FILE_NEW = 1 << 0,
	FILE_OPEN = 1 << 1,
	FILE_WRITTEN = 1 << 2,
	FILE_OTHER_WRITER = 1 << 3,
	FILE_SHAREABLE = 1 << 4,
	FILE_REMOVING = 1 << 5,
	FILE_GONE = 1 << 6
};

struct file {
	dev_t device;
	ino_t inode;
	uint64_t generation, serial;
	int64_t born_nanos;

	/* For writers.c. The size and the time are those of the last observation. */
	unsigned facts, logged_facts, other_writes;
	bool is_logged, is_database;
	uint32_t commits; /* of a database */
	mode_t mode;
	off_t size;
	struct timespec modified;
	struct watch *watch;

	/* For changes.c. */
	bool has_status, is_saved;
	off_t old_size;
	void *blocks;	/* the numbers of the blocks that the log has, plus 1 */
	off_t complete; /* the log has all blocks from this one on */

	/* For forwarding.c, with `has_status`. */
	off_t covered_from; /* the first guard's log needs nothing more for a change from this offset on */
};

/* Forgets all files. */
void known_files_clear(void);

/* Returns the entry of an inode number, which may be that of an earlier file; or NULL. */
struct file *known_file_at(dev_t device, ino_t inode);

/*
 * Like known_file_at, for the regular file behind a link in /proc, if that file has a name. Uses cached attributes, because
 * a question for the times would make NFS write the file back.
 */
struct file *known_file_behind(const char *link);

/* Creates the entry of a file. It replaces that of an earlier file with the same inode number. */
struct file *known_file_add(const struct target *target, uint64_t generation);

#endif
