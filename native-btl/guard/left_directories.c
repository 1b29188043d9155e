#define _GNU_SOURCE
#include "left_directories.h"

#include <limits.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "support.h"

enum { LEFT_DIRECTORY = 'd' };

static void *paths;

static int compare_paths(const void *first, const void *second)
{
	return strcmp(first, second);
}

void left_directories_read(const char *directory, const char *number)
{
	char path[PATH_MAX], *note = NULL;
	size_t size_bytes = 0;
	FILE *notes;

	snprintf(path, sizeof(path), "%s/undo/%s.notes", directory, number);
	notes = fopen(path, "re");
	if (notes == NULL)
		return;
	while (getdelim(&note, &size_bytes, '\0', notes) > 0)
		if (*note == LEFT_DIRECTORY)
			require(tsearch(require(strdup(note + 1)), &paths, compare_paths));
	free(note);
	fclose(notes);
}

bool left_directory_take(const char *path)
{
	char **found = tfind(path, &paths, compare_paths), *copy = found == NULL ? NULL : *found;

	if (copy == NULL)
		return false;
	tdelete(path, &paths, compare_paths);
	free(copy);
	return true;
}
