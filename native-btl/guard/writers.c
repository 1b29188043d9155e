#define _GNU_SOURCE
#include "writers.h"

#include <endian.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "caches.h"
#include "file_systems.h"
#include "holders.h"
#include "part_reports.h"
#include "reader.h"
#include "running_calls.h"
#include "support.h"
#include "undo_log.h"

enum { MAX_LOGGED_OTHER_WRITES = 16 };

struct watch {
	struct watch *next;
	struct file *file; /* NULL if it is gone */
	char *path;
	char *next_path; /* after a rename, which may fail */
	int calls;
	bool is_announced; /* a call since the last check may have led to a write */
	bool is_outdated;  /* the job has written since the last observation */
	bool is_suspect;   /* the offsets do not explain the last observation */
	bool is_mapped, is_path_confirmed;
	struct part_set writers;
	int64_t elsewhere_until_millis; /* this node may not see the last writes of a further part before that time */
	struct holders *holders; /* only during a check */
	int descriptions;
	unsigned long long offset_sum;
};

static struct watch *watches;
static bool has_mappings;
static struct target found;

static void log_file(struct file *file, const char *path, unsigned event, bool is_urgent)
{
	struct stat status = {.st_mode = file->mode, .st_ino = file->inode, .st_mtim = file->modified};
	uint64_t data[] = {file->facts | event, (uint64_t)file->born_nanos, file->device, file->commits};

	(is_urgent ? undo_log_add : undo_log_add_lazily)(UNDO_OBSERVED, file->serial, path, &status, file->size, data, sizeof(data));
	file->is_logged = true;
	file->logged_facts = file->facts;
}

static void read_database_header(struct file *file, const char *path)
{
	struct {
		char mark[16], settings[8];
		uint32_t commits;
	} header;
	struct reader reader = reader_open(path, 0, file->device, sizeof(header));

	if (reader.fd < 0)
		return;
	posix_fadvise(reader.fd, 0, 0, POSIX_FADV_RANDOM);
	file->is_database = reader_read(&reader, &header, sizeof(header), 0) == sizeof(header) && memcmp(header.mark, "SQLite format 3", 16) == 0;
	file->commits = file->is_database ? be32toh(header.commits) : 0;
	reader_close(&reader);
}

static bool is_database(struct file *file, const char *path)
{
	if (!file->is_database)
		read_database_header(file, path);
	return file->is_database;
}

/* Stores a status. Returns whether the content has changed. Lustre's times are too coarse to show each commit. */
static bool observe(struct file *file, const struct target *target)
{
	const struct stat *status = &target->status;
	uint32_t commits = file->commits;
	bool has_changed = status->st_size != file->size || nanos_of(status->st_mtim) != nanos_of(file->modified);

	file->size = status->st_size;
	file->modified = status->st_mtim;
	if (file->is_database)
		read_database_header(file, target->path);
	return (has_changed || file->commits != commits) && S_ISREG(file->mode);
}

static void log_other_writer(struct file *file)
{
	if ((file->has_status || (file->facts & FILE_NEW) != 0) && file->other_writes < MAX_LOGGED_OTHER_WRITES) {
		file->other_writes++;
		log_file(file, file->watch->path, FILE_OTHER_WRITER, true);
	}
}

static void set_path(char **place, const char *path)
{
	char *copy = path == NULL ? NULL : require(strdup(path));

	free(*place);
	*place = copy;
}

/* If a checkpoint fails, a further part can continue without having announced its open files to the new log. */
static void add_reported_writers(struct watch *watch)
{
	watch->writers = further_parts_holding(watch->file->inode);
	if (watch->writers.count != NO_PART) {
		watch->elsewhere_until_millis = INT64_MAX;
		watch->file->facts |= FILE_OPEN;
	}
}

static struct watch *watch_of(struct file *file, const char *path)
{
	if (file->watch == NULL) {
		file->watch = require(calloc(1, sizeof(*file->watch)));
		*file->watch = (struct watch){.next = watches, .file = file};
		watches = file->watch;
		if (S_ISREG(file->mode) && !file->is_logged)
			add_reported_writers(file->watch);
	}
	set_path(&file->watch->path, path);
	return file->watch;
}

static void add_writer(struct watch *watch, int position)
{
	part_set_add(&watch->writers, position);
	if (position != 0)
		watch->elsewhere_until_millis = INT64_MAX;
}

static void note_call(struct file *file, const struct target *target, unsigned use)
{
	bool has_changed = (file->facts & FILE_OPEN) == 0 && observe(file, target);
	struct watch *watch = watch_of(file, target->path);

	running_calls_count(&watch->calls);
	if (has_changed && (file->facts & FILE_OPEN) == 0)
		log_other_writer(file);
	if (target_has_name(target))
		file->facts &= ~(unsigned)(FILE_REMOVING | FILE_GONE);
	file->facts |= ((use & USE_REMOVAL) != 0 ? FILE_REMOVING : 0) | ((use & USE_SHAREABLE) != 0 ? FILE_SHAREABLE : 0);
	if (S_ISREG(file->mode) && ((use & (USE_WRITE | USE_STREAM)) != 0 || ((use & USE_UPDATE) != 0 && !is_database(file, target->path)))) {
		watch->is_announced = true;
		file->facts |= FILE_OPEN | ((use & USE_WRITE) != 0 ? FILE_WRITTEN : 0);
	}
	/* A new file needs no record while its name is unsettled. */
	if (file->is_logged && file->facts != file->logged_facts)
		log_file(file, watch->path, 0, (file->facts & ~file->logged_facts & (FILE_OPEN | FILE_WRITTEN)) != 0);
}

void writers_note(struct file *file, const struct target *target, unsigned use)
{
	note_call(file, target, use);
	if ((use & (USE_WRITE | USE_STREAM | USE_UPDATE)) != 0)
		add_writer(file->watch, running_calls_position());
}

void writers_note_created(struct file *file, const struct target *target, unsigned use, struct part_set creators)
{
	note_call(file, target, use);
	file->watch->writers = creators;
	if (part_set_has_further_part(creators)) {
		file->watch->elsewhere_until_millis = INT64_MAX;
		running_calls_count_parts(&file->watch->calls);
	}
}

void writers_note_other_writer(struct file *file, const struct target *target, int position, unsigned use)
{
	if (file->watch != NULL && part_set_is_only(file->watch->writers, position)) {
		file->facts |= (use & USE_WRITE) != 0 ? FILE_WRITTEN : 0;
		observe(file, target);
		log_other_writer(file);
	}
}

bool writers_has_further_part(const struct file *file)
{
	return file->watch != NULL && part_set_has_further_part(file->watch->writers);
}

void writers_for_each(void (*visit)(struct file *file, const char *path))
{
	for (const struct watch *watch = watches; watch != NULL; watch = watch->next)
		if (watch->file != NULL)
			visit(watch->file, watch->path);
}

static bool leads_to(const char *link, const char *path)
{
	char text[PATH_MAX];
	ssize_t length = readlink(link, text, sizeof(text));

	return length == (ssize_t)strlen(path) && memcmp(text, path, (size_t)length) == 0;
}

/* The path of a new file is compared only once per check. */
static bool is_known(const struct file *file, const char *link, unsigned use)
{
	unsigned facts = FILE_OPEN | ((use & USE_WRITE) != 0 ? FILE_WRITTEN : 0);

	if (file->watch == NULL || (file->facts & (facts | FILE_REMOVING | FILE_GONE)) != facts)
		return false;
	if ((file->facts & FILE_NEW) == 0 || !file->watch->is_path_confirmed)
		file->watch->is_path_confirmed = leads_to(link, file->watch->path);
	return file->watch->is_path_confirmed;
}

/* The entry of an earlier file with this inode number can have outlasted the open call only if that call created the file. */
struct file *writers_find_known(pid_t tid, int fd, unsigned use)
{
	struct file *file;
	char link[64];

	snprintf(link, sizeof(link), "/proc/%d/fd/%d", (int)tid, fd);
	file = known_file_behind(link);
	return file != NULL && is_known(file, link, use) ? file : NULL;
}

void writers_note_call(struct watch *watch)
{
	add_writer(watch, running_calls_position());
	running_calls_count(&watch->calls);
	watch->is_announced = true;
}

bool writers_has_calls(const struct file *file)
{
	return file->watch != NULL && file->watch->calls > 0;
}

void writers_introduce(struct file *file)
{
	if (!file->is_logged)
		log_file(file, file->watch->path, 0, true);
}

static bool is_at(const struct file *file, const char *path)
{
	target_of_node(&found, path);
	return found.state == TARGET_PRESENT && found.status.st_ino == file->inode && found.status.st_dev == file->device &&
	       target_generation(&found) == file->generation;
}

/* Sets `found`. */
static bool locate(struct watch *watch)
{
	if (is_at(watch->file, watch->path))
		return true;
	if (watch->next_path == NULL || !is_at(watch->file, watch->next_path))
		return false;
	set_path(&watch->path, watch->next_path);
	set_path(&watch->next_path, NULL);
	return true;
}

static bool is_below(const char *path, const char *directory)
{
	return path != NULL && strncmp(path, directory, strlen(directory)) == 0 && path[strlen(directory)] == '/';
}

void writers_note_path(struct file *file, const char *path)
{
	const char *from = file->watch->path;
	char moved[PATH_MAX];

	set_path(&file->watch->next_path, path);
	for (struct watch *watch = S_ISDIR(file->mode) ? watches : NULL; watch != NULL; watch = watch->next) {
		if (watch->file == NULL || watch->file == file)
			continue;
		if (watch->next_path != NULL && (is_below(watch->path, from) || is_below(watch->next_path, from)))
			locate(watch);
		if (is_below(watch->path, from) && snprintf(moved, sizeof(moved), "%s%s", path, watch->path + strlen(from)) < PATH_MAX)
			set_path(&watch->next_path, moved);
	}
}

void writers_note_gone(struct file *file, const char *path)
{
	file->facts = (file->facts & ~(unsigned)(FILE_OPEN | FILE_REMOVING)) | FILE_GONE;
	if (file->is_logged && file->facts != file->logged_facts)
		log_file(file, path, 0, false);
	if (file->watch != NULL)
		file->watch->file = NULL;
	file->watch = NULL;
}

void writers_note_mapping(void)
{
	has_mappings = true;
}

/* A scan misses a descriptor that is in a socket's queue. The changes since then count as the job's. */
static void reopen(struct file *file, const struct holder *holder)
{
	char link[32];

	snprintf(link, sizeof(link), "fd/%d", holder->fd);
	target_of_link(&found, holder->pid, link);
	if (found.state == TARGET_PRESENT && target_generation(&found) == file->generation)
		writers_note(file, &found, observe(file, &found) ? USE_WRITE : USE_STREAM);
}

static void add_holder(struct file *file, const struct holder *holder)
{
	char link[64];

	snprintf(link, sizeof(link), "/proc/%d/fd/%d", (int)holder->pid, holder->fd);
	if ((holder->flags & (O_ACCMODE | O_APPEND)) == O_RDWR && holder->offset == 0 &&
	    (file->is_database || (file->watch != NULL && file->watch->is_announced && is_database(file, link))))
		return;
	if ((file->facts & (FILE_OPEN | FILE_GONE)) == 0)
		reopen(file, holder);
	if (file->watch != NULL) {
		if (file->watch->holders == NULL)
			file->watch->holders = require(calloc(1, sizeof(struct holders)));
		holders_add(file->watch->holders, holder);
		part_set_add(&file->watch->writers, 0);
	}
}

static void add_mapping(const struct mapping *mapping)
{
	for (struct watch *watch = watches; watch != NULL; watch = watch->next)
		if (watch->file != NULL && watch->file->inode == mapping->inode && (mapping->is_writable || !watch->file->is_database))
			watch->is_mapped = true;
}

/* The guard of a further part watches the files that only its part can write. */
static void scan_further_parts(void)
{
	for (struct watch *watch = watches; watch != NULL; watch = watch->next)
		if (watch->file != NULL && part_set_has_further_part(watch->writers) &&
		    (watch->calls > 0 || further_parts_holding(watch->file->inode).count != NO_PART))
			watch->elsewhere_until_millis = INT64_MAX;
		else if (watch->file != NULL && watch->elsewhere_until_millis == INT64_MAX)
			watch->elsewhere_until_millis = file_system_has_timed_caches(watch->file->device) ? now_millis() + CACHE_MILLIS : 0;
}

static bool seems_closed(const struct watch *watch)
{
	return watch->file != NULL && watch->calls == 0 && watch->holders == NULL && !watch->is_mapped &&
	       watch->elsewhere_until_millis <= now_millis();
}

/* A scan can miss a descriptor that changes its number or its process. So only two scans prove that a file is closed. */
static bool scan(void)
{
	bool is_complete = true, needs_scan = true;

	scan_further_parts();

	for (int round = 0; round < 2 && needs_scan; round++) {
		is_complete &= holders_scan(add_holder);
		if (has_mappings)
			holders_scan_all_mappings(add_mapping);
		needs_scan = false;
		for (const struct watch *watch = watches; watch != NULL; watch = watch->next)
			needs_scan |= seems_closed(watch) && (watch->file->facts & FILE_OPEN) != 0;
	}
	return is_complete;
}

/* Sets the path and the status of `found`. */
static bool locate_open(const struct watch *watch)
{
	snprintf(found.path, sizeof(found.path), "/proc/%d/fd/%d", (int)watch->holders->firsts->pid, watch->holders->firsts->fd);
	return stat(found.path, &found.status) == 0 && found.status.st_ino == watch->file->inode &&
	       found.status.st_dev == watch->file->device;
}

/*
 * Another program has written if the file changes while the job's offsets stay, or if it has grown beyond the job's last
 * append. A write of the job changes the file before the offset, so a suspicion must outlast the running writes.
 */
static void check_open(struct watch *watch)
{
	const struct holders *now = watch->holders;
	struct file *file = watch->file;
	bool is_comparable = !watch->is_announced && !now->is_incomplete && now->descriptions == watch->descriptions;
	bool is_idle = is_comparable && now->offset_sum == watch->offset_sum;
	bool appends = is_comparable && !now->has_overwriter;
	off_t earlier_size = file->size;

	if (watch->is_suspect && is_idle)
		log_other_writer(file);
	else if (watch->is_suspect)
		file->facts |= FILE_WRITTEN;
	watch->is_suspect = watch->is_announced = false;
	watch->descriptions = now->is_incomplete ? 0 : now->descriptions;
	watch->offset_sum = now->offset_sum;
	watch->is_outdated |= !is_idle;
	/* NFS writes a file back before it reports the status, which would slow a large output down. */
	if ((!is_idle && now->has_overwriter && (file->facts & FILE_WRITTEN) != 0) || !locate_open(watch))
		return;
	if (observe(file, &found)) {
		file->facts |= watch->is_outdated ? FILE_WRITTEN : 0;
		watch->is_suspect = !watch->is_outdated || (appends && !is_idle && file->size > now->max_offset && file->size > earlier_size);
	}
	watch->is_outdated = false;
	for (int i = 0; watch->is_suspect && i < now->processes; i++)
		running_calls_count_writes(now->pids[i], &watch->calls);
}

/* A file that cannot be found stays open in the log. */
static void finish(struct watch *watch)
{
	struct file *file = watch->file;

	if (locate(watch)) {
		target_refresh(&found);
		if (observe(file, &found) || watch->is_suspect) {
			if ((file->facts & FILE_OPEN) != 0)
				file->facts |= FILE_WRITTEN;
			else
				log_other_writer(file);
		}
		file->facts &= ~(unsigned)(FILE_OPEN | FILE_REMOVING);
	} else if ((file->facts & FILE_REMOVING) != 0) {
		return writers_note_gone(file, watch->path);
	}
	log_file(file, watch->path, 0, true);
	file->watch = NULL;
	watch->file = NULL;
}

static void check(struct watch *watch, bool is_scan_complete)
{
	struct file *file = watch->file;

	if (seems_closed(watch) && (is_scan_complete || (file->facts & FILE_OPEN) == 0))
		return finish(watch);
	if (watch->is_mapped || !is_scan_complete) {
		watch->is_announced = true;
		watch->is_suspect = false;
		file->facts |= FILE_WRITTEN;
	} else if (part_set_has_further_part(watch->writers)) {
		watch->is_suspect = false;
	} else if (watch->calls == 0 && (file->facts & FILE_OPEN) != 0) {
		check_open(watch);
	}
	if (!file->is_logged || file->facts != file->logged_facts)
		log_file(file, watch->path, 0, true);
}

static void remove_watch(struct watch **link)
{
	struct watch *watch = *link;

	*link = watch->next;
	free(watch->path);
	free(watch->next_path);
	free(watch);
}

bool writers_check(void)
{
	bool is_scan_complete = scan(), is_undecided = false;

	for (struct watch **link = &watches, *watch; (watch = *link) != NULL;) {
		if (watch->file != NULL)
			check(watch, is_scan_complete);
		holders_free(watch->holders);
		watch->holders = NULL;
		watch->is_mapped = watch->is_path_confirmed = false;
		is_undecided |= watch->calls > 0;
		if (watch->file == NULL && watch->calls == 0)
			remove_watch(link);
		else
			link = &watch->next;
	}
	return is_undecided;
}

void writers_clear(void)
{
	while (watches != NULL)
		remove_watch(&watches);
	has_mappings = false;
}
