#define _GNU_SOURCE
#include "hard_links.h"

#include <stdlib.h>
#include <string.h>

#include "support.h"

enum { SLOTS = 65521 };

/* Both paths of the last call, by the inode number modulo the size. */
static char *paths[SLOTS][2];

void hard_link_note(const struct target *file, const char *path)
{
	char **slot = paths[file->status.st_ino % SLOTS];

	for (int i = 0; i < 2; i++) {
		free(slot[i]);
		slot[i] = require(strdup(i == 0 ? file->path : path));
	}
}

const char *hard_link_of(const struct target *file)
{
	char **slot = paths[file->status.st_ino % SLOTS], real[PATH_MAX];
	struct stat other;

	/* Through a new symbolic link, a path could lead to the very name that the file loses. */
	for (int i = 0; i < 2 && file->status.st_nlink > 1; i++)
		if (slot[i] != NULL && realpath(slot[i], real) != NULL && strcmp(real, file->path) != 0 && lstat(slot[i], &other) == 0 &&
		    other.st_ino == file->status.st_ino && other.st_dev == file->status.st_dev)
			return slot[i];
	return NULL;
}
