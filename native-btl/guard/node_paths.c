#define _GNU_SOURCE
#include "node_paths.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "processes.h"

enum { REMEMBERED_MOUNTS = 64 };

/* A line of mountinfo. The path of a root directory is empty. */
struct mount {
	unsigned long long id;
	char device[32], root[PATH_MAX], point[PATH_MAX];
};

/* The kernel uses the id of a mount again. So a remembered translation counts only if it leads to the file. */
static struct translation {
	struct mount inner, outer;
} translations[REMEMBERED_MOUNTS];

bool node_path_names(const char *path, const struct stat *file)
{
	struct stat named;

	return lstat(path, &named) == 0 && named.st_dev == file->st_dev && named.st_ino == file->st_ino;
}

static void decode(char *path)
{
	const char *from = strcmp(path, "/") == 0 ? "" : path;

	for (; *from != '\0'; path++) {
		bool is_escape = *from == '\\' && strspn(from + 1, "01234567") >= 3;

		*path = is_escape ? (char)((from[1] - '0') << 6 | (from[2] - '0') << 3 | (from[3] - '0')) : *from;
		from += is_escape ? 4 : 1;
	}
	*path = '\0';
}

static bool read_mount(FILE *table, struct mount *mount)
{
	if (fscanf(table, "%llu %*u %31s %4095s %4095s%*[^\n]", &mount->id, mount->device, mount->root, mount->point) != 4)
		return false;
	decode(mount->root);
	decode(mount->point);
	return true;
}

static bool replace_start(char *result, const char *path, const char *old, const char *new)
{
	size_t length = strlen(old);

	return strncmp(path, old, length) == 0 && (path[length] == '/' || path[length] == '\0') &&
	       snprintf(result, PATH_MAX, "%s%s", new, strcmp(path + length, "/") == 0 ? "" : path + length) < PATH_MAX - NAME_MAX - 2;
}

static bool apply(const struct translation *translation, const char *path, char *result)
{
	char in_device[PATH_MAX];

	if (strcmp(translation->inner.device, translation->outer.device) != 0 ||
	    !replace_start(in_device, path, translation->inner.point, translation->inner.root) ||
	    !replace_start(result, in_device, translation->outer.root, translation->outer.point))
		return false;
	if (*result == '\0')
		strcpy(result, "/");
	return true;
}

static bool find_inner(struct mount *mount, pid_t tid, unsigned long long id)
{
	FILE *table = process_open_text(tid, "mountinfo");
	bool is_found = false;

	while (table != NULL && !is_found && read_mount(table, mount))
		is_found = mount->id == id;
	if (table != NULL)
		fclose(table);
	return is_found;
}

/* A file that has just lost its name matches no path. It keeps its own path if that is possible, or gets the last candidate. */
static void find_outer(struct translation *translation, char *path, const struct stat *file)
{
	FILE *table = process_open_text(getpid(), "mountinfo");
	char candidate[PATH_MAX], best[PATH_MAX];
	bool is_found = false;

	strcpy(best, path);
	while (table != NULL && !is_found && read_mount(table, &translation->outer))
		if (apply(translation, path, candidate)) {
			is_found = strcmp(candidate, path) == 0 || node_path_names(candidate, file);
			strcpy(best, candidate);
		}
	if (table != NULL)
		fclose(table);
	strcpy(path, best);
}

void node_path_translate(char *path, pid_t tid, int fd, const struct stat *file)
{
	struct translation *translation;
	char result[PATH_MAX];
	struct statx status;

	if (statx(fd, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_MNT_ID, &status) != 0)
		return;
	translation = &translations[status.stx_mnt_id % REMEMBERED_MOUNTS];
	if (translation->inner.id == status.stx_mnt_id && apply(translation, path, result) && node_path_names(result, file))
		strcpy(path, result);
	else if (find_inner(&translation->inner, tid, status.stx_mnt_id))
		find_outer(translation, path, file);
}

/* Overlay.java has the same layout. */
static bool has_changes_in_session(const char *line)
{
	const char *upper = strstr(line, ",upperdir="), *end = upper == NULL ? NULL : strstr(upper, "/tmpfs/upper,workdir=");
	char image[PATH_MAX];

	if (end == NULL || strstr(line, " - overlay ") == NULL)
		return false;
	upper += strlen(",upperdir=");
	snprintf(image, sizeof(image), "/overlay-lowerdir:%.*s/rootfs,upperdir=", (int)(end - upper), upper);
	return strstr(line, image) != NULL;
}

bool node_path_is_in_session(pid_t tid, int fd)
{
	FILE *table = process_open_text(tid, "mountinfo");
	bool is_found = false, is_in_session;
	struct statx status;
	size_t size_bytes = 0;
	char *line = NULL;

	if (table != NULL && statx(fd, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_MNT_ID, &status) == 0)
		while (!is_found && getline(&line, &size_bytes, table) > 0)
			is_found = strtoull(line, NULL, 10) == status.stx_mnt_id;
	is_in_session = is_found && has_changes_in_session(line);
	free(line);
	if (table != NULL)
		fclose(table);
	return is_in_session;
}
