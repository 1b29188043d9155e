#define _GNU_SOURCE
#include "reader.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include "caches.h"
#include "file_systems.h"
#include "support.h"

enum { WINDOW_BYTES = 1 << 20 };

static void drop_pages(const struct reader *reader)
{
	posix_fadvise(reader->fd, 0, roundup(reader->end, getpagesize()), POSIX_FADV_DONTNEED);
}

/* Dropping pages is the best that a file system without unaligned direct I/O allows. */
static void use_cache(struct reader *reader)
{
	reader->is_direct = false;
	reader->drops_pages = true;
	fcntl(reader->fd, F_SETFL, O_NONBLOCK);
	posix_fadvise(reader->fd, 0, 0, POSIX_FADV_RANDOM);
	drop_pages(reader);
}

/* With O_DIRECT in open(2), the server of GlusterFS would demand aligned reads. A later flag affects only the client. */
struct reader reader_open(const char *path, int flags, dev_t device, off_t end)
{
	struct reader reader = {.fd = open(path, flags | O_RDONLY | O_NONBLOCK | O_CLOEXEC), .end = end};

	reader.is_direct = reader.fd >= 0 && caches_are_enabled() && file_system_may_be_stale(device);
	if (reader.is_direct && fcntl(reader.fd, F_SETFL, O_NONBLOCK | O_DIRECT) != 0)
		use_cache(&reader);
	return reader;
}

static bool fill_window(struct reader *reader, off_t offset, size_t min_bytes)
{
	size_t wanted = (size_t)MIN(WINDOW_BYTES, MAX((off_t)min_bytes, reader->end - offset));
	ssize_t length;

	reader->window = require(realloc(reader->window, wanted));
	length = pread(reader->fd, reader->window, wanted, offset);
	if (length < 0 && errno == EINVAL) {
		use_cache(reader);
		length = pread(reader->fd, reader->window, wanted, offset);
	}
	reader->window_start = offset;
	reader->window_end = offset + MAX(0, length);
	return length >= 0;
}

ssize_t reader_read(struct reader *reader, void *to, size_t bytes, off_t offset)
{
	if (!reader->is_direct)
		return pread(reader->fd, to, bytes, offset);
	if ((offset < reader->window_start || offset + (off_t)bytes > reader->window_end) && !fill_window(reader, offset, bytes))
		return -1;
	bytes = MIN(bytes, (size_t)(reader->window_end - offset));
	memcpy(to, reader->window + (offset - reader->window_start), bytes);
	return (ssize_t)bytes;
}

/* With direct I/O, sendfile(2) would wait for the server once per 64 KiB. */
static ssize_t copy_part(struct reader *reader, int to, off_t offset)
{
	if (!reader->is_direct)
		return sendfile(to, reader->fd, &offset, (size_t)(reader->end - offset));
	return fill_window(reader, offset, 0) ? write(to, reader->window, (size_t)(reader->window_end - offset)) : -1;
}

off_t reader_copy(struct reader *reader, int to)
{
	off_t offset = 0;
	ssize_t sent = 0;

	while (offset < reader->end && (sent = copy_part(reader, to, offset)) > 0)
		offset += sent;
	return sent < 0 ? -1 : offset;
}

void reader_close(struct reader *reader)
{
	int error = errno;

	if (reader->drops_pages)
		drop_pages(reader);
	if (reader->fd >= 0)
		close(reader->fd);
	free(reader->window);
	errno = error;
}
