#define _GNU_SOURCE
#include "shared_files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include "channel.h"

#define FIRST_OFFSET (1ULL << 61)
#define READ_FLAGS (O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC)
#define MAX_ENTRIES 100

/* Where the peer must find a locked file. The values are the signs of the offset in FRAME_FIND_LOCK. */
enum place { ANY_MOUNT = 1, MOUNT_OF_WORKING_DIRECTORY = -1 };

static bool have_same_mount(const char *path, const char *other)
{
	struct statx first, second;

	return statx(AT_FDCWD, path, AT_STATX_DONT_SYNC, STATX_MNT_ID, &first) == 0 &&
	    statx(AT_FDCWD, other, AT_STATX_DONT_SYNC, STATX_MNT_ID, &second) == 0 &&
	    (first.stx_mask & STATX_MNT_ID) != 0 && first.stx_mnt_id == second.stx_mnt_id;
}

bool has_lock(const char *path, int64_t number)
{
	int64_t offset = number < 0 ? (int64_t)-(uint64_t)number : number;
	struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = offset, .l_len = 1};
	int fd = open(path, READ_FLAGS);
	bool found;

	if (fd < 0)
		return false;
	found = fcntl(fd, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK && lock.l_start == offset &&
	    lock.l_len == 1 && (number >= 0 || have_same_mount(path, "."));
	close(fd);
	errno = EXDEV;
	return found;
}

static bool peer_sees_lock_on(int fd, short type, const char *peer_path, enum place place)
{
	struct flock lock = {.l_type = type, .l_whence = SEEK_SET, .l_len = 1};
	uint64_t chance;
	bool seen;

	if (getentropy(&chance, sizeof(chance)) != 0)
		return false;
	lock.l_start = (off_t)(FIRST_OFFSET + chance % FIRST_OFFSET);
	if (fcntl(fd, F_OFD_SETLK, &lock) != 0)
		return false;
	seen = channel_request(FRAME_FIND_LOCK, place * lock.l_start, peer_path);
	lock.l_type = F_UNLCK;
	fcntl(fd, F_OFD_SETLK, &lock);
	return seen;
}

/* May fail on NFS 4. The server delegates a file to a client that opens it for reading, which then hides its locks. */
static bool peer_sees_lock(const char *local_path, const char *peer_path)
{
	int fd = open(local_path, READ_FLAGS);
	bool seen;

	if (fd < 0)
		return false;
	seen = peer_sees_lock_on(fd, F_RDLCK, peer_path, ANY_MOUNT);
	close(fd);
	return seen;
}

bool is_shared_file(int fd, const char *path)
{
	char link[32];

	if (peer_sees_lock_on(fd, F_WRLCK, path, ANY_MOUNT))
		return true;
	/* The descriptor may be read-only, and a node of release 0.1 finds only read locks. */
	snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	return peer_sees_lock(link, path);
}

/* Tries the first readable file that is in no other directory, neither by a hard link nor by a mount. */
static bool has_shared_file(const char *path)
{
	DIR *directory = opendir(path);
	struct stat parent, file;
	struct dirent *entry;
	char name[PATH_MAX];
	bool found = false;

	if (directory == NULL)
		return false;
	for (int i = 0; !found && i < MAX_ENTRIES && (entry = readdir(directory)) != NULL; i++)
		found = snprintf(name, sizeof(name), "%s/%s", path, entry->d_name) < PATH_MAX &&
			lstat(name, &file) == 0 && S_ISREG(file.st_mode) && file.st_nlink == 1 &&
			stat(path, &parent) == 0 && file.st_dev == parent.st_dev && access(name, R_OK) == 0;
	closedir(directory);
	return found && peer_sees_lock(name, name);
}

/* Tries the proof with a new file in a directory. Returns false if it cannot create the file. */
static bool try_new_file(const char *directory, enum place place, bool *is_shared)
{
	char name[PATH_MAX];
	uint64_t chance;
	int fd;

	if (getentropy(&chance, sizeof(chance)) != 0 ||
	    snprintf(name, sizeof(name), "%s/.fulcrum-%" PRIx64, directory, chance) >= PATH_MAX ||
	    (fd = open(name, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600)) < 0)
		return false;
	*is_shared = peer_sees_lock_on(fd, F_RDLCK, name, place);
	close(fd);
	unlink(name);
	return true;
}

/* Tries the parents of the working directory on its mount, the outermost first, until one takes a new file. */
static bool has_shared_parent(const char *path)
{
	char parent[PATH_MAX];
	bool is_shared = false;

	for (const char *end = strchr(path + 1, '/'); end != NULL; end = strchr(end + 1, '/')) {
		snprintf(parent, sizeof(parent), "%.*s", (int)(end - path), path);
		if (have_same_mount(parent, path) && try_new_file(parent, MOUNT_OF_WORKING_DIRECTORY, &is_shared))
			break;
	}
	return is_shared;
}

/*
 * NFS and FUSE do not send the locks of directories to the server, so a file must prove such a directory. Other jobs
 * would list a new file in the directory itself, and could not remove the directory. So that file is the last resort.
 */
bool is_shared_directory(const char *path)
{
	bool is_shared;

	if (peer_sees_lock(path, path) || has_shared_parent(path))
		return true;
	return try_new_file(path, ANY_MOUNT, &is_shared) ? is_shared : has_shared_file(path);
}
