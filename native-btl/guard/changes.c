#define _GNU_SOURCE
#include "changes.h"

#include <errno.h>
#include <fcntl.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "batches.h"
#include "caches.h"
#include "clones.h"
#include "hard_links.h"
#include "holders.h"
#include "identity.h"
#include "large_files.h"
#include "new_names.h"
#include "reader.h"
#include "running_calls.h"
#include "support.h"
#include "undo_log.h"

enum { BLOCK_BYTES = UNDO_BLOCK_BYTES };

/* A file counts as large from this fraction of the copy limit up to this multiple. Each checkpoint reads such a file. */
enum { LARGE_FILE_FACTOR = 16 };

pthread_mutex_t changes_lock = PTHREAD_MUTEX_INITIALIZER;
const struct change_handler *changes = &recording;

static int64_t copy_limit, copied;

static bool check(void)
{
	running_calls_update();
	return undo_log_is_whole() && identity_check();
}

/* The earlier log counts until the commit of the checkpoint, so it must know the results of its last calls. */
static void begin(const char *directory, const char *number, int64_t copy_limit_bytes)
{
	running_calls_clear();
	check();
	batch_end();
	identity_clear();
	caches_note_checkpoint();
	large_files_begin();
	copied = 0;
	copy_limit = copy_limit_bytes;
	undo_log_begin(directory, number);
}

/* Returns whether a rollback will only remove a file, and needs neither its bytes nor its names. */
static bool is_disposable(const struct file *file)
{
	return (file->facts & FILE_NEW) != 0 && !S_ISDIR(file->mode) && file->other_writes == 0;
}

static void record_name(enum undo_kind kind, struct file *file, const char *path, const struct stat *status, const char *text)
{
	batch_end(); /* a rollback must find its tree as it is now */
	writers_introduce(file);
	undo_log_add(kind, file->serial, path, status, 0, text, strlen(text));
	new_names_need_records();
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
	struct reader reader = {.fd = -1};

	for (off_t block = first; block < end && undo_log_is_whole(); block++) {
		void *key = (void *)(block + 1);
		ssize_t length;

		if (tfind(key, &file->blocks, compare_numbers) != NULL)
			continue;
		require(tsearch(key, &file->blocks, compare_numbers));
		if (reader.fd < 0)
			reader = reader_open(target->path, O_NOFOLLOW, target->status.st_dev, end * BLOCK_BYTES);
		length = reader.fd < 0 ? -1 : reader_read(&reader, bytes, BLOCK_BYTES, block * BLOCK_BYTES);
		if (length < 0)
			give_up_saving(target->path);
		else if (may_copy(target->path, length))
			undo_log_add(UNDO_BYTES, file->serial, target->path, &target->status, block * BLOCK_BYTES, bytes, (size_t)length);
		copied += length;
	}
	reader_close(&reader);
}

static void save_large(const struct target *target, struct file *file, off_t bytes)
{
	int64_t logged = large_file_save(target, file->serial, bytes, (copy_limit - copied) / 2);

	if (logged < 0)
		give_up_saving(target->path);
	copied += MAX(0, logged);
	file->complete = 0;
}

/*
 * A clone waits for the disk, which the pause of a checkpoint must not. It counts as a copy, as it does for quotas.
 * `only_allows` means that the call itself changes no bytes.
 */
static void save_rest(const struct target *target, struct file *file, off_t first, bool only_allows)
{
	off_t end = MIN(file->complete * BLOCK_BYTES, target->status.st_size), bytes = end - first * BLOCK_BYTES;

	if (file->blocks == NULL && copied + bytes <= copy_limit && running_calls_has_waiting() &&
	    clone_save(target, file->serial, first * BLOCK_BYTES, bytes))
		copied += bytes;
	else if (only_allows && bytes > copy_limit / LARGE_FILE_FACTOR && end / LARGE_FILE_FACTOR <= copy_limit)
		return save_large(target, file, end);
	else if (file->blocks != NULL || may_copy(target->path, bytes))
		save_blocks(target, file, first, file->complete);
	file->complete = first;
}

static off_t blocks_for(int64_t bytes)
{
	return bytes / BLOCK_BYTES + (bytes % BLOCK_BYTES != 0);
}

static void before_nameless_content(const struct target *target, bool overwrites)
{
	const struct file *file;

	identify_new_files();
	file = identify(target);
	if (file->watch != NULL)
		writers_note_call(file->watch);
	if ((file->facts & FILE_NEW) == 0 && (!file->is_saved || target->status.st_nlink > 1 || overwrites))
		undo_log_give_up("it changes %s, which has another name", target->path);
}

int64_t changes_covered_from(const struct file *file)
{
	if ((file->facts & FILE_NEW) != 0)
		return 0;
	return file->has_status ? MIN(file->old_size, file->complete * BLOCK_BYTES) : -1;
}

static bool is_covered(const struct file *file, int64_t from)
{
	return changes_covered_from(file) >= 0 && (from >= changes_covered_from(file) || (file->facts & FILE_NEW) != 0);
}

static bool covers(pid_t tid, int fd, int64_t from, unsigned use)
{
	const struct file *file = undo_log_is_whole() ? writers_find_known(tid, fd, use) : NULL;

	if (file == NULL || !is_covered(file, from))
		return false;
	writers_note_call(file->watch);
	return true;
}

static void before_content(struct target *target, int64_t from, int64_t to, unsigned use)
{
	mode_t mode = target->status.st_mode;
	struct file *file;

	if (!undo_log_is_whole() || target->state < TARGET_PRESENT || S_ISLNK(mode))
		return;
	if (target->state == TARGET_NAMELESS)
		return before_nameless_content(target, from < to);
	/* A call for which the user lacks the right changes nothing. */
	if (target->status.st_uid != geteuid() && access(target->path, W_OK) != 0 && !identify(target)->has_status)
		return;
	file = identify_for_call(target, use);
	if ((file->facts & FILE_NEW) != 0 && !S_ISDIR(mode))
		return;
	if (!file->has_status) {
		file->has_status = S_ISREG(mode);
		file->old_size = S_ISREG(mode) ? target->status.st_size : 0;
		file->complete = blocks_for(file->old_size);
		writers_introduce(file);
		undo_log_add(UNDO_STATUS, file->serial, target->path, &target->status, file->old_size, NULL, 0);
		if (S_ISDIR(mode))
			new_names_need_records();
	}
	if (from < 0 || from >= to || !file->has_status || is_covered(file, from))
		return;
	if (blocks_for(to) < file->complete)
		save_blocks(target, file, from / BLOCK_BYTES, blocks_for(to));
	else
		save_rest(target, file, from / BLOCK_BYTES, (use & (USE_WRITE | USE_SHAREABLE)) != USE_WRITE);
}

/* Another thread's removal of the file may still come first. */
static bool may_be_free(const struct target *name)
{
	const struct file *file = name->state == TARGET_PRESENT ? known_file_at(name->status.st_dev, name->status.st_ino) : NULL;

	return name->state == TARGET_ABSENT || (file != NULL && (file->facts & FILE_REMOVING) != 0 && writers_has_calls(file));
}

static void before_creation(const struct target *name, bool is_directory, unsigned use)
{
	if (undo_log_is_whole() && may_be_free(name) && target_may_change_directory(name))
		new_name_expect(name, is_directory, use);
}

static void before_link(struct target *target, const struct target *name)
{
	struct file *file;

	if (target->state != TARGET_PRESENT)
		return before_creation(name, false, 0);
	if (!undo_log_is_whole() || name->state != TARGET_ABSENT || S_ISDIR(target->status.st_mode) ||
	    target->status.st_dev != name->directory.st_dev || !target_may_change_directory(name))
		return;
	file = identify_for_call(target, 0);
	writers_note_path(file, name->path);
	hard_link_note(target, name->path);
	if (is_disposable(file))
		new_name_record(name);
	else
		record_name(UNDO_LINKED, file, name->path, &target->status, target->path);
}

static bool copy_content(const struct file *file, const struct target *name, const char *place)
{
	bool has_own_tail = file->has_status && file->old_size < name->status.st_size && file->other_writes == 0;
	off_t bytes = has_own_tail ? file->old_size : name->status.st_size;
	struct reader from = reader_open(name->path, O_NOFOLLOW, name->status.st_dev, bytes);
	int to = open(place, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	bool is_copied = from.fd >= 0 && to >= 0 && may_copy(name->path, bytes) && reader_copy(&from, to) >= 0 && fsync(to) == 0;

	copied += bytes;
	reader_close(&from);
	if (to >= 0)
		close(to);
	return is_copied;
}

/*
 * A link keeps the inode, which SQLite needs. But the job would count that link under another name of the file, and the
 * saved file would change with a descriptor of the job. Only a link can take back changes that other names show too.
 */
static bool may_save_link(const struct file *file, const struct target *name)
{
	if (name->status.st_nlink > 1)
		return file->has_status;
	return !(file->has_status || (file->facts & FILE_NEW) != 0) || !(writers_has_further_part(file) || holders_exist(file));
}

static bool save_file(const struct file *file, const struct target *name, const char *place)
{
	char text[PATH_MAX] = "";

	if (may_save_link(file, name) && link(name->path, place) == 0)
		return true;
	if (S_ISLNK(name->status.st_mode))
		return readlink(name->path, text, sizeof(text) - 1) > 0 && symlink(text, place) == 0;
	return S_ISREG(name->status.st_mode) ? copy_content(file, name, place) : mknod(place, name->status.st_mode, 0) == 0;
}

static void before_removal(struct target *name, bool is_directory)
{
	const char *place;
	struct file *file;

	if (!undo_log_is_whole() || name->state != TARGET_PRESENT || S_ISDIR(name->status.st_mode) != is_directory ||
	    !target_may_change_directory(name))
		return;
	file = identify_for_call(name, is_directory || name->status.st_nlink == 1 ? USE_REMOVAL : 0);
	if (is_directory)
		return record_name(UNDO_DIRECTORY, file, name->path, &name->status, "");
	if (is_disposable(file))
		return;
	place = hard_link_of(name);
	if (place != NULL) {
		writers_note_path(file, place);
		return record_name(UNDO_UNLINKED, file, name->path, &name->status, place);
	}
	place = undo_log_new_place();
	if (save_file(file, name, place))
		record_name(UNDO_REMOVED, file, name->path, &name->status, strrchr(place, '/') + 1);
	else if (undo_log_is_whole())
		give_up_saving(name->path);
	file->is_saved = true;
}

/* The log must have no saved link for a rename that fails, because the job would see the further link. */
static bool can_rename(const struct target *from, const struct target *to, unsigned flags)
{
	bool replaces = to->status.st_mode != 0 && to->state != TARGET_ABSENT;

	return from->state != TARGET_IGNORED && from->state != TARGET_ABSENT && from->status.st_mode != 0 &&
	       to->state != TARGET_IGNORED && from->directory.st_dev == to->directory.st_dev && target_may_change_directory(from) &&
	       (!replaces || ((flags & RENAME_NOREPLACE) == 0 && from->status.st_ino != to->status.st_ino));
}

static void record_rename(struct target *from, const struct target *to)
{
	struct file *file;

	if (S_ISDIR(from->status.st_mode))
		identify_new_files(); /* while their paths are valid */
	file = identify_for_call(from, 0);
	writers_note_path(file, to->path);
	/* An old file gets no further link, because gzip and xz refuse a file with two. */
	if (!is_disposable(file))
		record_name(UNDO_RENAMED, file, from->path, &from->status, to->path);
	else if (target_may_change_directory(to) && (to->state == TARGET_ABSENT || !S_ISDIR(to->status.st_mode)))
		new_name_record(to);
}

static void before_rename(struct target *from, struct target *to, unsigned flags)
{
	bool is_directory = S_ISDIR(from->status.st_mode);

	if (!undo_log_is_whole() || (from->state == TARGET_EXEMPT && to->state == TARGET_EXEMPT) || !can_rename(from, to, flags))
		return;
	if ((flags & RENAME_EXCHANGE) != 0) {
		undo_log_give_up("it exchanges %s with another file", from->path);
	} else if (from->state == TARGET_EXEMPT) {
		before_removal(to, is_directory);
		new_name_expect(to, false, 0);
	} else if (to->state == TARGET_EXEMPT && !is_directory) {
		before_removal(from, false);
	} else {
		before_removal(to, is_directory);
		record_rename(from, to);
	}
}

/* Permission to write is not a write. */
unsigned use_of_open(unsigned flags)
{
	if ((flags & O_TRUNC) != 0)
		return USE_STREAM;
	if ((flags & (O_ACCMODE | O_APPEND)) == O_RDWR)
		return USE_UPDATE | ((flags & O_EXCL) == 0 ? USE_SHAREABLE : 0);
	return USE_STREAM | ((flags & O_APPEND) != 0 ? USE_SHAREABLE : 0);
}

/* The log must have all bytes that write(2) can reach, because that call does not wait. */
bool content_of_open(unsigned flags, const struct target *file, struct change *content)
{
	*content = (struct change){.kind = CHANGE_CONTENT,
				   .flags = use_of_open(flags) | ((flags & O_TRUNC) != 0 ? USE_WRITE : 0),
				   .to = (flags & (O_APPEND | O_TRUNC)) == O_APPEND ? 0 : TO_THE_END};
	return (flags & (O_CREAT | O_EXCL)) != (O_CREAT | O_EXCL) && S_ISREG(file->status.st_mode) && (flags & (O_ACCMODE | O_TRUNC)) != 0;
}

static void prepare(const struct change *change, struct target *first, struct target *second)
{
	struct change content;

	switch (change->kind) {
	case CHANGE_OPEN:
		if ((change->flags & O_CREAT) != 0)
			before_creation(first, false, use_of_open(change->flags));
		return content_of_open(change->flags, first, &content) ? prepare(&content, first, NULL) : (void)0;
	case CHANGE_CONTENT:
		return before_content(first, change->from, change->to, change->flags);
	case CHANGE_CREATION:
		return before_creation(first, change->is_directory, 0);
	case CHANGE_LINK:
		return before_link(first, second);
	case CHANGE_REMOVAL:
		before_removal(first, change->is_directory);
		break;
	case CHANGE_RENAME:
		before_rename(first, second, change->flags);
		if (second->state == TARGET_PRESENT)
			caches_note_change(second->path);
		break;
	}
	if (first->state == TARGET_PRESENT)
		caches_note_change(first->path);
}

const struct change_handler recording = {undo_log_is_whole, begin, check, covers, prepare, new_name_was_taken};
