/* The file with the records of one undo log. UndoRecord.java reads it. Used by one thread. */
#ifndef FULCRUM_UNDO_LOG_H
#define FULCRUM_UNDO_LOG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

/* Max size of the old bytes in one record. */
enum { UNDO_BLOCK_BYTES = 64 << 10 };

enum undo_kind {
	UNDO_CREATED = 1,
	UNDO_REMOVED,
	UNDO_DIRECTORY,
	UNDO_RENAMED,
	UNDO_STATUS,
	UNDO_BYTES,
	UNDO_LINKED,
	UNDO_UNLINKED,
	UNDO_OBSERVED,
	UNDO_SETTLED,
	UNDO_CLONED,
	UNDO_BATCH
};

/* Precedes all other calls. `withdraw` returns when no other node can restart the job. */
void undo_log_start(void (*withdraw)(const char *cause));

/* Begins the log with a number in a directory. The earlier log gets no more records. */
void undo_log_begin(const char *directory, const char *number);

/* Gives the log the version that has batches. Until then, older releases can read it. */
void undo_log_allow_batches(void);

/* Returns whether the log has all changes since its beginning. */
bool undo_log_is_whole(void);

/* Withdraws the checkpoint, and ends the log. */
__attribute__((format(printf, 1, 2))) void undo_log_give_up(const char *format, ...);

/* Returns a number for a file or a name that no other one has in the logs of this guard. */
uint64_t undo_log_new_serial(void);

/* Appends a record. `number` is a size or an offset. */
void undo_log_add(enum undo_kind kind, uint64_t serial, const char *path, const struct stat *status, off_t number,
		  const void *data, size_t data_bytes);

/* Appends a record for which no call must wait. */
void undo_log_add_lazily(enum undo_kind kind, uint64_t serial, const char *path, const struct stat *status, off_t number,
			 const void *data, size_t data_bytes);

/* Waits until all records up to the last one of undo_log_add are on the disk. */
void undo_log_sync(void);

/* Returns the offset behind the last record. */
off_t undo_log_size(void);

/* Reads bytes of the records. Returns false after a failure. */
bool undo_log_read(off_t offset, void *data, size_t bytes);

/* Returns a new path for a saved file, which is valid until the next call. */
const char *undo_log_new_place(void);

#endif
