/*
 * Decides what the undo log needs before a change. The caller must hold `changes_lock`.
 *
 * The guard never learns whether a call has succeeded. So each record is also right if its call fails, or never runs.
 */
#ifndef FULCRUM_CHANGES_H
#define FULCRUM_CHANGES_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

#include "target.h"
#include "writers.h"

#define TO_THE_END INT64_MAX

/* The effect of a call on its target. A link and a rename have a second target, which is the new name. */
struct change {
	enum { CHANGE_OPEN, CHANGE_CONTENT, CHANGE_CREATION, CHANGE_LINK, CHANGE_REMOVAL, CHANGE_RENAME } kind;
	unsigned flags; /* of open(2) or renameat2(2); for CHANGE_CONTENT, the `use` of writers_note */
	bool is_directory;
	int64_t from, to; /* with an empty range, only the size, the mode or the time may change */
};

struct change_handler {
	/* Returns whether the log has all changes since its beginning. */
	bool (*is_whole)(void);

	/* Begins the log with a number, for a frozen job. The log may copy at most this many bytes of files. */
	void (*begin)(const char *directory, const char *number, int64_t copy_limit_bytes);

	/* Logs what has become of the files of earlier calls. Returns whether a further check must follow soon. */
	bool (*check)(void);

	/*
	 * Replaces `prepare` for a descriptor if the log needs nothing more for any change from this offset on. Returns false
	 * otherwise. `use` is USE_WRITE or USE_STREAM.
	 */
	bool (*covers)(pid_t tid, int fd, int64_t from, unsigned use);

	void (*prepare)(const struct change *change, struct target *first, struct target *second);

	/* Follows the sync of the log. Returns true if the call must be prepared again. */
	bool (*must_repeat)(void);
};

/* Writes the undo log. */
extern const struct change_handler recording;

/* The handler of this guard. */
extern const struct change_handler *changes;

/* Protects the undo log, and all that decides about its records. */
extern pthread_mutex_t changes_lock;

static inline size_t change_target_count(const struct change *change)
{
	return change->kind == CHANGE_LINK || change->kind == CHANGE_RENAME ? 2 : 1;
}

/* Returns the `use` of writers_note for the flags of open(2). */
unsigned use_of_open(unsigned flags);

/* Returns the change of an existing file by a CHANGE_OPEN. Returns false if the file stays as it is. */
bool content_of_open(unsigned flags, const struct target *file, struct change *content);

/* Returns the offset from which the log needs nothing more for any change of a file; -1 if it does not know the file. */
int64_t changes_covered_from(const struct file *file);

#endif
