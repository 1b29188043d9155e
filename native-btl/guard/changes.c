#define _GNU_SOURCE
#include "changes.h"

#include <errno.h>
#include <fcntl.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sysexits.h>
#include <unistd.h>

#include "undo_log.h"

enum { BLOCK_BYTES = 64 << 10, MAX_KNOWN = 1 << 20 };

/* The log's knowledge of a file. A file is new if the job has created it since the checkpoint. */
struct file {
	dev_t device;
	ino_t inode;
	bool is_new, has_status, is_saved;
	off_t old_size;
	void *blocks;	 /* the numbers of the blocks that the log has, plus 1 */
	off_t complete;	 /* the log has all blocks from this one on */
	void *new_names; /* of a directory: the names that have a record, and can only lead to new files */
};

static void *files;
static long known;
static int64_t copy_limit, copied;

static int compare_files(const void *first, const void *second)
{
	const struct file *a = first, *b = second;

	return a->inode != b->inode ? (a->inode > b->inode) - (a->inode < b->inode) : (a->device > b->device) - (a->device < b->device);
}

static int compare_names(const void *first, const void *second)
{
	return strcmp(first, second);
}

static int compare_numbers(const void *first, const void *second)
{
	return (first > second) - (first < second);
}

static void keep(void *unused)
{
	(void)unused;
}

static void free_file(void *file)
{
	tdestroy(((struct file *)file)->blocks, keep);
	tdestroy(((struct file *)file)->new_names, free);
	free(file);
}

void changes_begin(int64_t copy_limit_bytes)
{
	tdestroy(files, free_file);
	files = NULL;
	known = copied = 0;
	copy_limit = copy_limit_bytes;
}

static void *require(void *memory)
{
	if (memory == NULL)
		_exit(EX_OSERR);
	return memory;
}

static void count_known(void)
{
	if (++known == MAX_KNOWN)
		undo_log_give_up("it has changed more than %d files since the checkpoint", MAX_KNOWN);
}

static struct file *file_of(const struct stat *status)
{
	struct file key = {.device = status->st_dev, .inode = status->st_ino}, **found = tfind(&key, &files, compare_files);

	if (found == NULL) {
		found = require(tsearch(memcpy(require(malloc(sizeof(key))), &key, sizeof(key)), &files, compare_files));
		count_known();
	}
	return *found;
}

static const char *name_of(const struct target *target)
{
	return strrchr(target->path, '/') + 1;
}

static bool is_new_name(const struct target *target)
{
	return tfind(name_of(target), &file_of(&target->directory)->new_names, compare_names) != NULL;
}

/* From now on, the name may lead to an old file or to a directory. */
static void forget_name(const struct target *target)
{
	void **names = &file_of(&target->directory)->new_names;
	char **found = tfind(name_of(target), names, compare_names), *name = found == NULL ? NULL : *found;

	tdelete(name_of(target), names, compare_names);
	free(name);
}

static bool is_new(const struct target *target)
{
	struct file *file = file_of(&target->status);

	if (S_ISDIR(target->status.st_mode))
		return false;
	file->is_new |= target->state == TARGET_PRESENT && is_new_name(target);
	return file->is_new;
}

static bool may_copy(const char *path, int64_t bytes)
{
	if (copied + bytes > copy_limit)
		undo_log_give_up("the old content of %s exceeds checkpoint.copy.limit", path);
	return undo_log_is_whole();
}

static void give_up_saving(const char *path)
{
	undo_log_give_up("the old content of %s cannot be saved: %s", path, strerror(errno));
}

static void save_blocks(const struct target *target, struct file *file, off_t first, off_t end)
{
	static char bytes[BLOCK_BYTES];
	int fd = -1;

	for (off_t block = first; block < end && undo_log_is_whole(); block++) {
		void *key = (void *)(block + 1);
		ssize_t length;

		if (tfind(key, &file->blocks, compare_numbers) != NULL)
			continue;
		require(tsearch(key, &file->blocks, compare_numbers));
		fd = fd < 0 ? open(target->path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC) : fd;
		length = fd < 0 ? -1 : pread(fd, bytes, BLOCK_BYTES, block * BLOCK_BYTES);
		if (length < 0)
			give_up_saving(target->path);
		else if (may_copy(target->path, length))
			undo_log_add(UNDO_BYTES, target->path, &target->status, block * BLOCK_BYTES, bytes, (size_t)length);
		copied += length;
	}
	if (fd >= 0)
		close(fd);
}

static off_t blocks_for(int64_t bytes)
{
	return bytes / BLOCK_BYTES + (bytes % BLOCK_BYTES != 0);
}

void before_content(const struct target *target, int64_t from, int64_t to)
{
	mode_t mode = target->status.st_mode;
	struct file *file;

	if (!undo_log_is_whole() || target->state < TARGET_PRESENT || S_ISLNK(mode) || is_new(target))
		return;
	file = file_of(&target->status);
	if (target->state == TARGET_NAMELESS) {
		if (!file->is_saved || target->status.st_nlink > 1 || from < to)
			undo_log_give_up("it changes %s, which has another name", target->path);
		return;
	}
	/* A directory may have got the inode of a regular file, and so its entry. */
	if (!file->has_status || !S_ISREG(mode)) {
		/* A call for which the user lacks the right changes nothing. */
		if (target->status.st_uid != geteuid() && access(target->path, W_OK) != 0)
			return;
		file->has_status = S_ISREG(mode);
		file->old_size = S_ISREG(mode) ? target->status.st_size : 0;
		file->complete = blocks_for(file->old_size);
		undo_log_add(UNDO_STATUS, target->path, &target->status, file->old_size, NULL, 0);
	}
	if (from < 0 || from >= to || from >= file->old_size || from / BLOCK_BYTES >= file->complete)
		return;
	if (blocks_for(to) < file->complete) {
		save_blocks(target, file, from / BLOCK_BYTES, blocks_for(to));
	} else if (file->blocks != NULL || may_copy(target->path, file->old_size - from)) {
		save_blocks(target, file, from / BLOCK_BYTES, file->complete);
		file->complete = from / BLOCK_BYTES;
	}
}

static bool may_change_directory(const struct target *name)
{
	char directory[PATH_MAX];

	snprintf(directory, sizeof(directory), "%.*s", (int)(name_of(name) - name->path), name->path);
	return access(directory, W_OK | X_OK) == 0;
}

static void record_creation(const struct target *name)
{
	undo_log_add(UNDO_CREATED, name->path, &name->directory, 0, NULL, 0);
}

void before_creation(const struct target *name, bool is_directory)
{
	if (!undo_log_is_whole() || name->state != TARGET_ABSENT)
		return;
	if (is_directory)
		forget_name(name);
	if (is_new_name(name) || !may_change_directory(name))
		return;
	record_creation(name);
	if (!is_directory) {
		require(tsearch(require(strdup(name_of(name))), &file_of(&name->directory)->new_names, compare_names));
		count_known();
	}
}

void before_link(const struct target *file, const struct target *name)
{
	if (!undo_log_is_whole() || name->state != TARGET_ABSENT)
		return;
	before_creation(name, false);
	if (file->state >= TARGET_PRESENT && !is_new(file))
		forget_name(name);
}

static bool copy_content(const struct target *name, const char *place)
{
	int from = open(name->path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC), to = open(place, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	const struct file *file = file_of(&name->status);
	off_t left = file->has_status && file->old_size < name->status.st_size ? file->old_size : name->status.st_size;
	ssize_t sent = from < 0 || to < 0 || !may_copy(name->path, left) ? -1 : 1;
	bool is_copied;

	for (copied += left; left > 0 && sent > 0; left -= sent)
		sent = sendfile(to, from, NULL, (size_t)left);
	is_copied = sent >= 0 && fsync(to) == 0;
	if (from >= 0)
		close(from);
	if (to >= 0)
		close(to);
	return is_copied;
}

/* A file that may be open for writing gets a copy, because a link would change with it. */
static bool save_file(const struct target *name, const char *place)
{
	char text[PATH_MAX] = "";

	if ((!file_of(&name->status)->has_status || name->status.st_nlink > 1) && link(name->path, place) == 0)
		return true;
	if (S_ISLNK(name->status.st_mode))
		return readlink(name->path, text, sizeof(text) - 1) > 0 && symlink(text, place) == 0;
	return S_ISREG(name->status.st_mode) ? copy_content(name, place) : mknod(place, name->status.st_mode, 0) == 0;
}

void before_removal(const struct target *name, bool is_directory)
{
	const char *place;

	if (!undo_log_is_whole() || name->state != TARGET_PRESENT || S_ISDIR(name->status.st_mode) != is_directory ||
	    is_new(name) || !may_change_directory(name))
		return;
	if (is_directory) {
		/* A later directory may get the same inode. */
		struct file *directory = file_of(&name->status);

		tdestroy(directory->new_names, free);
		directory->new_names = NULL;
		undo_log_add(UNDO_DIRECTORY, name->path, &name->status, 0, NULL, 0);
		return;
	}
	place = undo_log_new_place();
	if (save_file(name, place))
		undo_log_add(UNDO_REMOVED, name->path, &name->status, 0, strrchr(place, '/') + 1, strlen(strrchr(place, '/') + 1));
	else if (undo_log_is_whole())
		give_up_saving(name->path);
	file_of(&name->status)->is_saved = true;
}

/* The log must have no saved link for a rename that fails, because the job would see the further link. */
static bool can_rename(const struct target *from, const struct target *to, unsigned flags)
{
	bool replaces = to->status.st_mode != 0 && to->state != TARGET_ABSENT;

	return from->state != TARGET_IGNORED && from->state != TARGET_ABSENT && from->status.st_mode != 0 &&
	       to->state != TARGET_IGNORED && from->directory.st_dev == to->directory.st_dev && may_change_directory(from) &&
	       (!replaces || ((flags & RENAME_NOREPLACE) == 0 && from->status.st_ino != to->status.st_ino));
}

void before_rename(const struct target *from, const struct target *to, unsigned flags)
{
	bool is_directory = S_ISDIR(from->status.st_mode);

	if (!undo_log_is_whole() || (from->state == TARGET_EXEMPT && to->state == TARGET_EXEMPT) || !can_rename(from, to, flags))
		return;
	if ((flags & RENAME_EXCHANGE) != 0) {
		undo_log_give_up("it exchanges %s with another file", from->path);
	} else if (from->state == TARGET_EXEMPT) {
		before_removal(to, is_directory);
		before_creation(to, is_directory);
	} else if (to->state == TARGET_EXEMPT && !is_directory) {
		before_removal(from, false);
	} else {
		before_removal(to, is_directory);
		if (is_new(from)) {
			before_creation(to, false);
			return;
		}
		/* The file gets no further link, because gzip and xz refuse a file with two. */
		undo_log_add(UNDO_RENAMED, from->path, &from->status, 0, to->path, strlen(to->path));
		forget_name(to);
	}
}
