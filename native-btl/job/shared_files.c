#define _GNU_SOURCE
#include "shared_files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include "channel.h"

#define FIRST_OFFSET (1ULL << 61)
#define READ_FLAGS (O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC)
#define MAX_ENTRIES 100

bool has_lock(const char *path, int64_t offset)
{
	struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = offset, .l_len = 1};
	int fd = open(path, READ_FLAGS);
	bool found;

	if (fd < 0)
		return false;
	found = fcntl(fd, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK && lock.l_start == offset &&
	    lock.l_len == 1;
	close(fd);
	errno = EXDEV;
	return found;
}

static bool peer_sees_lock_on(int fd, short type, const char *peer_path)
{
	struct flock lock = {.l_type = type, .l_whence = SEEK_SET, .l_len = 1};
	uint64_t chance;
	bool seen;

	if (getentropy(&chance, sizeof(chance)) != 0)
		return false;
	lock.l_start = (off_t)(FIRST_OFFSET + chance % FIRST_OFFSET);
	if (fcntl(fd, F_OFD_SETLK, &lock) != 0)
		return false;
	seen = channel_request(FRAME_FIND_LOCK, lock.l_start, peer_path);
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
	seen = peer_sees_lock_on(fd, F_RDLCK, peer_path);
	close(fd);
	return seen;
}

bool is_shared_file(int fd, const char *path)
{
	char link[32];

	if (peer_sees_lock_on(fd, F_WRLCK, path))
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

bool is_shared_directory(const char *path)
{
	char name[PATH_MAX];
	bool shared;
	int fd;

	if (peer_sees_lock(path, path))
		return true;
	/* NFS and FUSE do not send the locks of directories to the server. A file in the directory must prove it. */
	if (snprintf(name, sizeof(name), "%s/.fulcrum-XXXXXX", path) >= PATH_MAX ||
	    (fd = mkostemp(name, O_CLOEXEC)) < 0)
		return has_shared_file(path);
	shared = peer_sees_lock_on(fd, F_RDLCK, name);
	close(fd);
	unlink(name);
	return shared;
}
