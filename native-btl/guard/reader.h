/*
 * Reads a file of the job. If this node's page cache may hide the writes of another part, the reader bypasses that cache.
 * So the guard gets the server's bytes, and leaves no pages that the job would read after they have become stale.
 * Dropping the pages afterwards is not enough: the kernel skips those that it is reading ahead, or that the job is writing.
 */
#ifndef FULCRUM_READER_H
#define FULCRUM_READER_H

#include <stdbool.h>
#include <sys/types.h>

struct reader {
	int fd;
	bool is_direct, drops_pages;
	off_t end;
	char *window; /* replaces the kernel's read-ahead */
	off_t window_start, window_end;
};

/* Opens a file whose bytes are needed up to the offset `end`. Takes further flags of open(2). On failure, `fd` is -1 and errno is set. */
struct reader reader_open(const char *path, int flags, dev_t device, off_t end);

/* Like pread(2), for at most 1 MiB. */
ssize_t reader_read(struct reader *reader, void *to, size_t bytes, off_t offset);

/* Writes the file up to `end` to a descriptor. Returns the number of bytes, which is less for a shorter file, or -1. */
off_t reader_copy(struct reader *reader, int to);

/* Also accepts a reader whose `fd` is -1. Keeps errno. */
void reader_close(struct reader *reader);

#endif
