/* Finds the file that a call of the job means. Used by one thread. */
#ifndef FULCRUM_TARGET_H
#define FULCRUM_TARGET_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>
#include <sys/types.h>

struct target {
	enum {
		TARGET_IGNORED, /* an open file that the log leaves out, or a path for which the call fails */
		TARGET_EXEMPT,	/* a name that the log leaves out; its status is 0 if it is free */
		TARGET_ABSENT,	/* a free name */
		TARGET_PRESENT,
		TARGET_NAMELESS /* an open file whose name was removed */
	} state;
	bool is_pipe; /* even if it is ignored */
	char path[PATH_MAX];
	struct stat status;
	struct stat directory; /* unknown for a nameless file */
};

/* Leaves out a path, with all files below it. */
void target_ignore(const char *path);

/* Finds the file behind a link in /proc/TID, such as "fd/3". */
void target_of_link(struct target *target, pid_t tid, const char *link);

/* Finds a path as a thread would. `directory` is a descriptor of the thread, or AT_FDCWD. */
void target_of_path(struct target *target, pid_t tid, int directory, const char *path, bool follows);

/* Finds the path of an earlier target again. */
void target_of_node(struct target *target, const char *path);

/*
 * Gives a target of another node the statuses that it has on this node. Returns false if this node sees another file or
 * directory. A free name stays free.
 */
bool target_of_other_node(struct target *target);

/* Returns whether the user may create and remove names in the directory of a target. */
bool target_may_change_directory(const struct target *name);

/* Returns whether a target is on a disk of this node, or in its memory. */
bool target_is_local(const struct target *target);

/* Replaces the status of a present file by that of its server. */
void target_refresh(struct target *target);

/* Returns false for an open file that was removed. NFS and FUSE give such a file a hidden name. */
bool target_has_name(const struct target *target);

/* Returns the time of a file's creation in nanoseconds; 0 if it is unknown. */
int64_t target_birth(const struct target *target);

/* Returns a number in which the files with one inode number differ; 0 if it is unknown. Valid only on this node. */
uint64_t target_generation(const struct target *target);

#endif
