#define _GNU_SOURCE
#include "target.h"

#include <argz.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <sysexits.h>
#include <unistd.h>

#include "caches.h"
#include "file_server.h"
#include "file_systems.h"
#include "node_paths.h"
#include "processes.h"
#include "support.h"
#include "undo_log.h"

enum { MAX_LINKS = 40, PROC_ROOT_INODE = 1 };

static const char deleted_mark[] = " (deleted)";
static char *ignored;
static size_t ignored_bytes;

void target_ignore(const char *path)
{
	if (argz_add(&ignored, &ignored_bytes, path) != 0)
		_exit(EX_OSERR);
}

/* A container may have mounted a shared directory below an ignored path. Only the device reveals that. */
static bool is_as_on_node(int fd, const char *top, const char *path)
{
	struct stat file, named;
	struct statfs system;

	if (fstatfs(fd, &system) != 0 || fstat(fd, &file) != 0)
		return false;
	if (system.f_type == TMPFS_MAGIC || system.f_blocks == 0 || (stat(top, &named) == 0 && named.st_dev == file.st_dev))
		return true;
	return stat(DIRECTORY_OF(path), &named) == 0 && named.st_dev == file.st_dev;
}

/* `fd` is the file, or its directory. */
static bool is_ignored(const char *path, int fd)
{
	for (const char *word = ignored; word != NULL; word = argz_next(ignored, ignored_bytes, word))
		if (is_at_or_below(path, word))
			return is_as_on_node(fd, word, path);
	return false;
}

static bool is_on(int fd, long type)
{
	struct statfs system;

	return fstatfs(fd, &system) == 0 && system.f_type == type;
}

/*
 * A checkpoint has the files of a container's own tmpfs, and of Apptainer's temporary overlay. An image and the kernel's
 * file systems have nothing to roll back.
 */
static bool needs_no_name(pid_t tid, int fd)
{
	struct statfs system;

	return fstatfs(fd, &system) == 0 &&
	       (system.f_type == TMPFS_MAGIC || system.f_type == PROC_SUPER_MAGIC || (system.f_flags & ST_RDONLY) != 0 ||
		(system.f_type == OVERLAYFS_SUPER_MAGIC && node_path_is_in_session(tid, fd)));
}

static bool read_link(int directory, const char *name, char *text)
{
	ssize_t length = readlinkat(directory, name, text, PATH_MAX - 1);

	text[length > 0 ? length : 0] = '\0';
	return length > 0;
}

static bool is_same(const struct stat *a, const struct stat *b)
{
	return a->st_dev == b->st_dev && a->st_ino == b->st_ino;
}

bool target_is_local(const struct target *target)
{
	return file_system_is_local(target->state == TARGET_NAMELESS ? target->status.st_dev : target->directory.st_dev);
}

/* The directory of the target must be known. */
static void refresh_name(const struct target *target)
{
	dev_t device = target->directory.st_dev;

	if (file_system_may_be_stale(device))
		caches_refresh(target->path, file_system_has_timed_caches(device));
}

void target_of_node(struct target *target, const char *path)
{
	strcpy(target->path, path);
	target->state = TARGET_IGNORED;
	if (stat(DIRECTORY_OF(path), &target->directory) != 0)
		return;
	if (caches_are_enabled() && file_system_is_nfs(target->directory.st_dev))
		file_server_refresh_directory(path);
	target->state = lstat(path, &target->status) == 0 ? TARGET_PRESENT : errno == ENOENT ? TARGET_ABSENT : TARGET_IGNORED;
}

static bool find_directory(struct target *target, ino_t inode)
{
	char *directory = DIRECTORY_OF(target->path);

	if (stat(directory, &target->directory) != 0 || (target->directory.st_ino != inode && target->state != TARGET_NAMELESS))
		return false;
	directory[strlen(directory) - 1] = '\0';
	file_system_note(target->directory.st_dev, directory);
	return true;
}

/* A lookup of a free name would leave its absence in the cache of NFS, which would hide the new file from the job. */
bool target_of_other_node(struct target *target)
{
	ino_t directory = target->directory.st_ino, file = target->status.st_ino;

	if (!find_directory(target, directory)) {
		caches_refresh_parents(target->path);
		if (!find_directory(target, directory))
			return false;
	}
	target->status.st_dev = target->directory.st_dev;
	if (target->state != TARGET_PRESENT)
		return true;
	refresh_name(target);
	return lstat(target->path, &target->status) == 0 && target->status.st_ino == file;
}

bool target_may_change_directory(const struct target *name)
{
	return access(DIRECTORY_OF(name->path), W_OK | X_OK) == 0;
}

void target_refresh(struct target *target)
{
	struct statx status;

	if (file_server_status(target->path, &status) && status.stx_ino == target->status.st_ino) {
		target->status.st_size = (off_t)status.stx_size;
		target->status.st_mtim = (struct timespec){status.stx_mtime.tv_sec, status.stx_mtime.tv_nsec};
	}
}

bool target_has_name(const struct target *target)
{
	const char *name = strrchr(target->path, '/') + 1;

	return target->state == TARGET_PRESENT && strncmp(name, ".nfs", strlen(".nfs")) != 0 &&
	       strncmp(name, ".fuse_hidden", strlen(".fuse_hidden")) != 0;
}

int64_t target_birth(const struct target *target)
{
	struct statx status;

	if (statx(AT_FDCWD, target->path, AT_SYMLINK_NOFOLLOW, STATX_BTIME | STATX_INO, &status) != 0 ||
	    (status.stx_mask & STATX_BTIME) == 0 || status.stx_ino != target->status.st_ino)
		return 0;
	return status.stx_btime.tv_sec * SECOND_NANOS + status.stx_btime.tv_nsec;
}

uint64_t target_generation(const struct target *target)
{
	struct file_handle *handle = alloca(sizeof(*handle) + MAX_HANDLE_SZ);
	uint64_t hash = 0xcbf29ce484222325; /* FNV-1a */
	struct stat after;
	int mount;

	handle->handle_bytes = MAX_HANDLE_SZ;
	if (!file_system_has_stable_handles(target->status.st_dev) || name_to_handle_at(AT_FDCWD, target->path, handle, &mount, 0) != 0)
		return 0;
	for (unsigned i = 0; i < handle->handle_bytes; i++)
		hash = (hash ^ handle->f_handle[i]) * 0x100000001b3;
	/* A rename may have replaced the file meanwhile. */
	return lstat(target->path, &after) == 0 && is_same(&after, &target->status) ? hash : 0;
}

/* Completes a target that has its path. A rollback knows only the mounts of the node, so the path must be valid there. */
static void complete(struct target *target, pid_t tid, int opened, const struct stat *expected, bool expects_directory)
{
	char *slash = strrchr(target->path, '/');
	bool has_directory, exists;

	*slash = '\0';
	has_directory = stat(*target->path ? target->path : "/", &target->directory) == 0;
	if (has_directory)
		file_system_note(target->directory.st_dev, target->path);
	*slash = '/';
	if (has_directory)
		refresh_name(target);
	exists = lstat(target->path, &target->status) == 0;
	if (!exists && errno == EIO)
		undo_log_give_up("the status of %s cannot be read: %s", target->path, strerror(errno));
	else if (expects_directory ? has_directory && is_same(&target->directory, expected) : exists && is_same(&target->status, expected))
		target->state = exists ? TARGET_PRESENT : errno == ENOENT ? TARGET_ABSENT : TARGET_IGNORED;
	else if (!needs_no_name(tid, opened))
		undo_log_give_up("it changes %s, which is another file outside of its container", target->path);
}

/* Returns false unless the descriptor is a regular file or a directory that has a name. */
static bool find_path(struct target *target, pid_t tid, int fd, struct stat *status)
{
	char link[32];

	snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	if (fstat(fd, status) != 0 || !(S_ISREG(status->st_mode) || S_ISDIR(status->st_mode)) || status->st_nlink == 0)
		return false;
	if (!read_link(AT_FDCWD, link, target->path) || strlen(target->path) + NAME_MAX + 2 > PATH_MAX) {
		undo_log_give_up("it changes a file whose path is too long");
		return false;
	}
	if (*target->path == '/' && !node_path_names(target->path, status) && !needs_no_name(tid, fd))
		node_path_translate(target->path, tid, fd, status);
	return *target->path == '/';
}

/*
 * Returns whether the path from a descriptor's link names its file, and removes a false mark. The kernel also marks a
 * file as deleted when a network file system has only dropped its name from the cache.
 */
static bool confirm_name(char *path, const struct stat *file)
{
	char *mark = path + strlen(path) - strlen(deleted_mark);

	if (mark <= path || strcmp(mark, deleted_mark) != 0 || node_path_names(path, file))
		return true;
	if (!node_path_names(strndupa(path, (size_t)(mark - path)), file))
		return false;
	*mark = '\0';
	return true;
}

/* Takes over the descriptor. */
static void find_open_file(struct target *target, pid_t tid, int fd)
{
	struct stat status;

	if (find_path(target, tid, fd, &status) && !is_ignored(target->path, fd)) {
		target->status = status;
		if (confirm_name(target->path, &status))
			complete(target, tid, fd, &status, false);
		else
			target->state = TARGET_NAMELESS;
	}
	close(fd);
}

static int open_link(pid_t tid, const char *link)
{
	char path[96];
	int fd;

	snprintf(path, sizeof(path), "/proc/%d/%s", (int)tid, link);
	fd = open(path, O_PATH | O_CLOEXEC);
	/* The files of a thread that is ending belong to root. */
	if (fd < 0 && ((errno != ENOENT && errno != ESRCH) || process_is_invisible(tid)) && process_has_memory(tid) && !process_is_helper(tid))
		undo_log_give_up("process %d has other rights than its user, or hides its files", (int)tid);
	return fd;
}

void target_of_link(struct target *target, pid_t tid, const char *link)
{
	int fd = open_link(tid, link);

	target->state = TARGET_IGNORED;
	if (fd >= 0)
		find_open_file(target, tid, fd);
}

static bool is_mount_point(int directory, const char *name)
{
	struct statx status;

	return statx(directory, name, AT_SYMLINK_NOFOLLOW | AT_STATX_DONT_SYNC, 0, &status) == 0 &&
	       (status.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

static void find_name(struct target *target, pid_t tid, int directory, const char *name)
{
	if (fstatat(directory, name, &target->status, AT_SYMLINK_NOFOLLOW) != 0) {
		target->status = (struct stat){0};
		if (errno == ENOTDIR) /* the job's call fails too */
			return;
	}
	target->is_pipe = S_ISFIFO(target->status.st_mode);
	/* A container can bind a single file, whose directory is another one on the node. */
	if (S_ISREG(target->status.st_mode) && is_mount_point(directory, name))
		return find_open_file(target, tid, openat(directory, name, O_PATH | O_CLOEXEC));
	if (strlen(name) > NAME_MAX || !find_path(target, tid, directory, &target->directory))
		return;
	strcat(strcat(target->path, target->path[1] == '\0' ? "" : "/"), name);
	if (is_ignored(target->path, directory))
		target->state = TARGET_EXEMPT;
	else
		complete(target, tid, directory, &(struct stat){.st_dev = target->directory.st_dev, .st_ino = target->directory.st_ino}, true);
}

static int replace(int old, int new)
{
	close(old);
	return new;
}

/* Returns whether a name is "self" or "thread-self" in /proc. For the guard, they would mean the guard. */
static bool is_own_directory(int directory, const char *name)
{
	return (strcmp(name, "self") == 0 || strcmp(name, "thread-self") == 0) && is_on(directory, PROC_SUPER_MAGIC);
}

/* Returns whether the links in a directory lead to open files, whatever their texts are. */
static bool has_links_of_process(int directory)
{
	struct stat status;

	return is_on(directory, PROC_SUPER_MAGIC) && fstat(directory, &status) == 0 && status.st_ino != PROC_ROOT_INODE;
}

/* Follows a path name by name, as path_resolution(7) describes. Takes over the descriptor. */
static void walk(struct target *target, pid_t tid, int at, const char *path, bool follows, int links)
{
	char name[PATH_MAX], text[PATH_MAX];

	if (*path == '/')
		at = replace(at, open_link(tid, "root"));
	for (path += strspn(path, "/"); at >= 0 && *path != '\0'; path += strspn(path, "/")) {
		size_t length = strcspn(path, "/");
		bool is_last = path[length + strspn(path + length, "/")] == '\0', is_link;

		snprintf(name, sizeof(name), "%.*s", (int)length, path);
		path += length;
		if (!is_last && strcmp(name, ".") == 0) /* a loop of links may have 80,000 of these */
			continue;
		is_link = (follows || !is_last) && read_link(at, name, text);
		if (is_own_directory(at, name)) {
			at = replace(at, open_link(tid, "."));
		} else if (is_link && !has_links_of_process(at)) {
			if (links < MAX_LINKS) {
				char *whole = require(malloc(strlen(text) + strlen(path) + 1));

				walk(target, tid, at, strcat(strcpy(whole, text), path), follows, links + 1);
				free(whole);
			} else {
				close(at);
			}
			return;
		} else if (is_last && !is_link && strcmp(name, ".") != 0 && strcmp(name, "..") != 0) {
			find_name(target, tid, at, name);
			at = replace(at, -1);
		} else {
			at = replace(at, openat(at, name, O_PATH | O_CLOEXEC));
		}
	}
	if (at >= 0)
		find_open_file(target, tid, at);
}

void target_of_path(struct target *target, pid_t tid, int directory, const char *path, bool follows)
{
	struct open_how plain = {.flags = O_PATH | O_DIRECTORY | O_CLOEXEC, .resolve = RESOLVE_NO_SYMLINKS};
	char link[32], parent[PATH_MAX];
	const char *slash;
	int at, near;

	target->state = TARGET_IGNORED;
	snprintf(link, sizeof(link), *path == '/' ? "root" : directory == AT_FDCWD ? "cwd" : "fd/%d", directory);
	if (strcmp(path, "/dev/null") == 0 || (at = open_link(tid, link)) < 0)
		return;
	/* Most paths have no links, and need only one call. */
	path += strspn(path, "/");
	slash = strrchr(path, '/');
	if (slash != NULL && slash[1] != '\0') {
		snprintf(parent, sizeof(parent), "%.*s", (int)(slash - path), path);
		near = (int)syscall(SYS_openat2, at, parent, &plain, sizeof(plain));
		at = near < 0 ? at : replace(at, near);
		path = near < 0 ? path : slash + 1;
	}
	walk(target, tid, at, path, follows, 0);
}
