#define _GNU_SOURCE
#include "large_files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/statvfs.h>

#include "clones.h"
#include "reader.h"
#include "support.h"
#include "undo_log.h"

/* A block of a file, and the offset of its bytes in the log. */
struct block {
	off_t offset, log_offset;
	size_t bytes;
};

/* The inode number only selects a likely copy. All bytes are compared. */
static struct copy {
	struct copy *next;
	dev_t device;
	ino_t inode;
	char *place;
	bool is_in_log;
	struct block *changed;
	size_t changed_count;
} *copies;

static char present[UNDO_BLOCK_BYTES], copied[UNDO_BLOCK_BYTES];

static void forget_blocks(struct copy *copy)
{
	free(copy->changed);
	copy->changed = NULL;
	copy->changed_count = 0;
}

/* A copy that the last log has not used disappears with an earlier log. */
void large_files_begin(void)
{
	for (struct copy **link = &copies, *copy; (copy = *link) != NULL;) {
		forget_blocks(copy);
		if (copy->is_in_log) {
			copy->is_in_log = false;
			link = &copy->next;
		} else {
			*link = copy->next;
			free(copy->place);
			free(copy);
		}
	}
}

static struct copy *take_copy(const struct stat *status)
{
	struct copy *copy = copies;

	while (copy != NULL && (copy->is_in_log || copy->device != status->st_dev || copy->inode != status->st_ino))
		copy = copy->next;
	if (copy == NULL) {
		copy = require(malloc(sizeof(*copy)));
		*copy = (struct copy){.next = copies, .device = status->st_dev, .inode = status->st_ino};
		copies = copy;
	}
	copy->is_in_log = true;
	return copy;
}

static void add_block(struct copy *copy, const struct target *file, uint64_t serial, off_t offset, size_t bytes)
{
	undo_log_add(UNDO_BYTES, serial, file->path, &file->status, offset, present, bytes);
	copy->changed = require(reallocarray(copy->changed, copy->changed_count + 1, sizeof(*copy->changed)));
	copy->changed[copy->changed_count++] = (struct block){offset, undo_log_size() - (off_t)bytes, bytes};
}

/* Returns how many bytes of the old copy the log can use, or -1 if a new copy is needed. */
static off_t log_differences(struct copy *copy, struct reader *source, const struct target *file, uint64_t serial, int64_t max_bytes)
{
	int old = open(copy->place, O_RDONLY | O_CLOEXEC);
	off_t bytes = source->end, usable = old < 0 ? -1 : MIN(bytes, lseek(old, 0, SEEK_END));

	for (off_t offset = 0; offset < bytes && usable >= 0; offset += UNDO_BLOCK_BYTES) {
		ssize_t length = MIN(UNDO_BLOCK_BYTES, bytes - offset);

		if (reader_read(source, present, (size_t)length, offset) != length || (int64_t)copy->changed_count * UNDO_BLOCK_BYTES > max_bytes)
			usable = -1;
		else if (pread(old, copied, (size_t)length, offset) != length || memcmp(present, copied, (size_t)length) != 0)
			add_block(copy, file, serial, offset, (size_t)length);
	}
	if (old >= 0)
		close(old);
	return usable;
}

/* The copy must not fill the checkpoint directory, which all jobs need. */
static bool make_copy(struct reader *source, const char *place)
{
	int to = open(place, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600), error = to < 0 ? errno : 0;
	struct statvfs system;
	off_t sent;

	if (error == 0 && fstatvfs(to, &system) == 0 && (off_t)(system.f_bavail * system.f_frsize) < 2 * source->end)
		error = ENOSPC;
	if (error == 0 && (sent = reader_copy(source, to)) != source->end)
		error = sent < 0 ? errno : ENODATA;
	if (error == 0 && fsync(to) != 0)
		error = errno;
	if (to >= 0)
		close(to);
	if (to >= 0 && error != 0)
		unlink(place);
	errno = error;
	return error == 0;
}

/* A rollback undoes the last record first. So the blocks that differ overwrite those of the copy. */
int64_t large_file_save(const struct target *file, uint64_t serial, off_t bytes, int64_t max_changed_bytes)
{
	struct reader source = reader_open(file->path, O_NOFOLLOW, file->status.st_dev, bytes);
	struct copy *copy;
	char *place;
	off_t usable = -1;
	int64_t logged;

	if (source.fd < 0)
		return -1;
	copy = take_copy(&file->status);
	place = require(strdup(undo_log_new_place()));
	if (copy->place != NULL && link(copy->place, place) == 0 &&
	    (usable = log_differences(copy, &source, file, serial, max_changed_bytes)) < 0)
		unlink(place);
	logged = (int64_t)copy->changed_count * UNDO_BLOCK_BYTES;
	if (usable < 0) {
		forget_blocks(copy);
		usable = make_copy(&source, place) ? bytes : -1;
	}
	if (usable >= 0)
		clone_record(file, serial, place, 0, usable);
	free(copy->place);
	copy->place = place;
	reader_close(&source);
	return usable < 0 ? -1 : logged;
}

/* A failure leaves blocks that the present log overwrites anyway, and that the next log compares again. */
static void update(struct copy *copy)
{
	int to = open(copy->place, O_WRONLY | O_CLOEXEC);

	for (const struct block *block = copy->changed; to >= 0 && block < copy->changed + copy->changed_count; block++)
		if (!undo_log_read(block->log_offset, present, block->bytes) || pwrite(to, present, block->bytes, block->offset) < 0)
			break;
	if (to < 0 || fsync(to) != 0)
		copy->inode = 0; /* the cache may show bytes that the disk lacks */
	if (to >= 0)
		close(to);
	forget_blocks(copy);
}

void large_files_update(void)
{
	for (struct copy *copy = copies; copy != NULL; copy = copy->next)
		if (copy->changed_count > 0)
			update(copy);
}
