#define _GNU_SOURCE
#include "known_files.h"

#include <search.h>
#include <stdlib.h>

#include "new_names.h"
#include "support.h"
#include "undo_log.h"
#include "writers.h"

enum { MAX_KNOWN = 1 << 20 };

static void *files;
static long known;

static int compare_files(const void *first, const void *second)
{
	const struct file *a = first, *b = second;

	return a->inode != b->inode ? ORDER(a->inode, b->inode) : ORDER(a->device, b->device);
}

static void keep(void *unused)
{
	(void)unused;
}

static void free_file(void *file)
{
	tdestroy(((struct file *)file)->blocks, keep);
	free(file);
}

void known_files_clear(void)
{
	tdestroy(files, free_file);
	files = NULL;
	known = 0;
}

struct file *known_file_at(dev_t device, ino_t inode)
{
	struct file **found = tfind(&(struct file){.device = device, .inode = inode}, &files, compare_files);

	return found == NULL ? NULL : *found;
}

/* Without a generation, as on FUSE, only the job's own calls show that an inode number was reused. */
static bool is_earlier_file(const struct file *file, const struct target *target, uint64_t generation)
{
	if (!target_has_name(target))
		return false;
	if ((file->mode & S_IFMT) != (target->status.st_mode & S_IFMT))
		return true;
	if (generation != 0 && file->generation != 0)
		return generation != file->generation;
	/* rmdir(2) often fails, but unlink(2) rarely does. */
	if ((file->facts & FILE_REMOVING) != 0)
		return !S_ISDIR(file->mode) || new_name_is_expected(target);
	return (file->facts & FILE_GONE) != 0 || (file->watch == NULL && new_name_is_expected(target));
}

struct file *known_file_of(const struct target *target)
{
	const struct stat *status = &target->status;
	struct file *file = known_file_at(status->st_dev, status->st_ino);
	uint64_t generation = target_generation(target);
	unsigned use;

	if (file != NULL && !is_earlier_file(file, target, generation))
		return file;
	if ((file == NULL || file->is_logged) && ++known == MAX_KNOWN)
		undo_log_give_up("it has changed more than %d files since the checkpoint", MAX_KNOWN);
	if (file == NULL) {
		file = require(malloc(sizeof(*file)));
	} else {
		writers_note_gone(file, target->path);
		tdestroy(file->blocks, keep);
	}
	*file = (struct file){.device = status->st_dev,
			      .inode = status->st_ino,
			      .generation = generation,
			      .serial = undo_log_new_serial(),
			      .born_nanos = target_birth(target),
			      .mode = status->st_mode,
			      .size = status->st_size,
			      .modified = status->st_mtim};
	require(tsearch(file, &files, compare_files));
	if (target->state == TARGET_PRESENT && new_name_take(target, &use)) {
		file->facts = FILE_NEW | (S_ISREG(file->mode) && file->size > 0 ? FILE_WRITTEN : 0);
		writers_note(file, target, use | USE_STREAM);
	}
	return file;
}
