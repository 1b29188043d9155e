#define _GNU_SOURCE
#include "known_files.h"

#include <fcntl.h>
#include <search.h>
#include <stdlib.h>
#include <sys/sysmacros.h>

#include "support.h"
#include "undo_log.h"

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

struct file *known_file_behind(const char *link)
{
	struct statx status;

	if (statx(AT_FDCWD, link, AT_STATX_DONT_SYNC, STATX_TYPE | STATX_INO | STATX_NLINK, &status) != 0 || !S_ISREG(status.stx_mode) ||
	    status.stx_nlink == 0)
		return NULL;
	return known_file_at(makedev(status.stx_dev_major, status.stx_dev_minor), status.stx_ino);
}

struct file *known_file_add(const struct target *target, uint64_t generation)
{
	const struct stat *status = &target->status;
	struct file *file = known_file_at(status->st_dev, status->st_ino);

	if ((file == NULL || file->is_logged) && ++known == MAX_KNOWN)
		undo_log_give_up("it has changed more than %d files since the checkpoint", MAX_KNOWN);
	if (file == NULL)
		file = require(malloc(sizeof(*file)));
	else
		tdestroy(file->blocks, keep);
	*file = (struct file){.device = status->st_dev,
			      .inode = status->st_ino,
			      .generation = generation,
			      .serial = undo_log_new_serial(),
			      .born_nanos = target_birth(target),
			      .mode = status->st_mode,
			      .size = status->st_size,
			      .modified = status->st_mtim};
	require(tsearch(file, &files, compare_files));
	return file;
}
