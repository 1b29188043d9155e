/*
 * Tells the job's writes from those of other programs, which may run on other nodes (docs/engineers/checkpoints.md).
 * A file is watched from a call of the job until the job can no longer write it. Used by one thread.
 */
#ifndef FULCRUM_WRITERS_H
#define FULCRUM_WRITERS_H

#include "known_files.h"
#include "part_set.h"

/* The effects of a call. Without any, the call concerns only a name of the file. */
enum {
	USE_WRITE = 1 << 0,	/* it changes the file */
	USE_STREAM = 1 << 1,	/* write(2) may follow */
	USE_UPDATE = 1 << 2,	/* like USE_STREAM, except for a database, which is written only with pwrite(2) */
	USE_SHAREABLE = 1 << 3, /* it appends or updates, as programs do that share a file */
	USE_REMOVAL = 1 << 4	/* it removes the last name */
};

/* Precedes a call. */
void writers_note(struct file *file, const struct target *target, unsigned use);

/* Like writers_note, for a new file that some parts may have open. */
void writers_note_created(struct file *file, const struct target *target, unsigned use, struct part_set creators);

/*
 * Notes that a further part has seen a change that is not its own. It may be that of another part. `use` has USE_WRITE if
 * the part has written the file, too, which this guard cannot see.
 */
void writers_note_other_writer(struct file *file, const struct target *target, int position, unsigned use);

/* Returns the file of a descriptor if a call with USE_WRITE or USE_STREAM would tell writers_note nothing new; or NULL. */
struct file *writers_find_known(pid_t tid, int fd, unsigned use);

/* Returns whether a further part may have a file open. */
bool writers_has_further_part(const struct file *file);

/* Visits the files that are watched, with their last known paths. */
void writers_for_each(void (*visit)(struct file *file, const char *path));

/* Replaces writers_note after writers_find_known, or if the name of a watched file is gone. */
void writers_note_call(struct watch *watch);

/* Returns whether a call that concerns a file may still run. */
bool writers_has_calls(const struct file *file);

/* Follows writers_note, and precedes a record with the file's serial number. */
void writers_introduce(struct file *file);

/* Follows writers_note. The file may get this path, and a directory takes its files along. */
void writers_note_path(struct file *file, const char *path);

/* Notes that another file has got the inode number of a file. */
void writers_note_gone(struct file *file, const char *path);

/* Notes that a process has a shared mapping of a file. */
void writers_note_mapping(void);

/* Logs what has happened to the watched files. Returns whether a further check must follow soon. */
bool writers_check(void);

/* Forgets all files. */
void writers_clear(void);

#endif
