#define _GNU_SOURCE
#include "undo_log.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#include "support.h"

enum { ADLER_MODULUS = 65521, ADLER_RUN = 256 };

/* UndoLog.java reads no more changes than this. */
enum { MAX_RECORDS = 16 << 20 };

static void (*withdraw_checkpoint)(const char *cause);

/* The path and the data follow. The checksum is Adler-32 of all later bytes of the record. */
struct head {
	uint32_t checksum, kind, path_bytes, data_bytes;
	uint64_t mode, inode;
	int64_t number, modified_nanos;
	uint64_t serial;
};

static const char first_line[] = "fulcrum-undo 3\n";
static int file = -1;
static int unsynced_parent = -1; /* the directory, until it has the name of the log on its disk */
static bool is_dirty;
static off_t padded_bytes;
static char saved[PATH_MAX];
static unsigned long saved_count, record_count;

bool undo_log_is_whole(void)
{
	return file >= 0;
}

void undo_log_start(void (*withdraw)(const char *cause))
{
	withdraw_checkpoint = withdraw;
}

void undo_log_give_up(const char *format, ...)
{
	char cause[2 * PATH_MAX];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(cause, sizeof(cause), format, arguments);
	va_end(arguments);
	withdraw_checkpoint(cause);
	if (file >= 0)
		close(file);
	file = -1;
}

static void give_up_writing(int error)
{
	undo_log_give_up("its undo log cannot be written: %s", strerror(error));
}

void undo_log_begin(const char *directory, const char *number)
{
	char path[PATH_MAX];

	undo_log_sync();
	if (file >= 0)
		close(file);
	snprintf(path, sizeof(path), "%s/undo", directory);
	snprintf(saved, sizeof(saved), "%s/undo/%s.saved", directory, number);
	unsynced_parent = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	file = unsynced_parent < 0 ? -1 : openat(unsynced_parent, number, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (file < 0 || write(file, first_line, strlen(first_line)) < 0 || mkdir(saved, 0700) != 0)
		give_up_writing(errno);
	record_count = 0;
	padded_bytes = 0;
	is_dirty = true;
}

void undo_log_allow_batches(void)
{
	if (file >= 0 && pwrite(file, "4", 1, (off_t)strlen("fulcrum-undo ")) != 1)
		give_up_writing(errno);
}

/* The compiler turns the inner loop into vector instructions. The sums have room for 256 MiB. */
static uint32_t adler(uint32_t sum, const unsigned char *bytes, size_t count)
{
	uint64_t low = sum & 0xffff, high = sum >> 16;

	for (; count >= ADLER_RUN; count -= ADLER_RUN, bytes += ADLER_RUN) {
		uint16_t plain = 0;
		int32_t weighted = 0;

		for (int16_t i = 0, weight = ADLER_RUN; i < ADLER_RUN; i++, weight--) {
			plain += bytes[i];
			weighted += weight * (int16_t)bytes[i];
		}
		high += ADLER_RUN * low + (uint64_t)weighted;
		low += plain;
	}
	while (count-- > 0) {
		low += *bytes++;
		high += low;
	}
	return (uint32_t)(high % ADLER_MODULUS << 16 | low % ADLER_MODULUS);
}

uint64_t undo_log_new_serial(void)
{
	static uint64_t last;

	return ++last;
}

void undo_log_add_lazily(enum undo_kind kind, uint64_t serial, const char *path, const struct stat *status, off_t number,
			 const void *data, size_t data_bytes)
{
	struct head head = {0, kind, (uint32_t)strlen(path), (uint32_t)data_bytes, status->st_mode, status->st_ino, number,
			    nanos_of(status->st_mtim), serial};
	struct iovec parts[] = {{&head, sizeof(head)}, {(void *)path, head.path_bytes}, {(void *)data, data_bytes}};
	ssize_t written;

	if (file >= 0 && ++record_count > MAX_RECORDS)
		undo_log_give_up("its undo log has more than %d records", MAX_RECORDS);
	if (file < 0)
		return;
	head.checksum = adler(1, (unsigned char *)&head + sizeof(head.checksum), sizeof(head) - sizeof(head.checksum));
	head.checksum = adler(adler(head.checksum, parts[1].iov_base, head.path_bytes), data, data_bytes);
	written = writev(file, parts, 3);
	if (written != (ssize_t)(sizeof(head) + head.path_bytes + data_bytes))
		give_up_writing(written < 0 ? errno : ENOSPC);
}

void undo_log_add(enum undo_kind kind, uint64_t serial, const char *path, const struct stat *status, off_t number,
		  const void *data, size_t data_bytes)
{
	undo_log_add_lazily(kind, serial, path, status, number, data, data_bytes);
	is_dirty = true;
}

/*
 * Lets the next records overwrite zeros, at which a reader stops. A sync of a file that has not grown needs no commit of
 * the file system's journal. A failure costs only that speed.
 */
static void pad(void)
{
	static const char zeros[64 << 10];
	off_t end = undo_log_size();

	if (end > padded_bytes && pwrite(file, zeros, sizeof(zeros), end) > 0)
		padded_bytes = end + (off_t)sizeof(zeros);
}

void undo_log_sync(void)
{
	if (file >= 0 && is_dirty)
		pad();
	if (file >= 0 && unsynced_parent >= 0 && fsync(unsynced_parent) != 0 && errno != EINVAL)
		give_up_writing(errno);
	if (file >= 0 && is_dirty && fdatasync(file) != 0)
		give_up_writing(errno);
	if (unsynced_parent >= 0)
		close(unsynced_parent);
	unsynced_parent = -1;
	is_dirty = false;
}

off_t undo_log_size(void)
{
	return lseek(file, 0, SEEK_CUR);
}

bool undo_log_read(off_t offset, void *data, size_t bytes)
{
	return pread(file, data, bytes, offset) == (ssize_t)bytes;
}

const char *undo_log_new_place(void)
{
	static char path[PATH_MAX + 32];

	snprintf(path, sizeof(path), "%s/%lu", saved, ++saved_count);
	return path;
}
