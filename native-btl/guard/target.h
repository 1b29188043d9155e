/* Finds the file that a call of the job means. Used by one thread. */
#ifndef FULCRUM_TARGET_H
#define FULCRUM_TARGET_H

#include <limits.h>
#include <stdbool.h>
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

/* Waits until the file systems of all targets so far have stored their data. Thread-safe. */
void target_sync(void);

#endif
