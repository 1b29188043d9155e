#define _GNU_SOURCE
#include "file_systems.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/magic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "support.h"

enum { FUSE_MAGIC = 0x65735546, BEEGFS_MAGIC = 0x19830326, ZFS_MAGIC = 0x2fc12fc1 };

/*
 * The list only grows, because write(2) can change a file long after its last held call. It has paths instead of
 * descriptors, so that the guard keeps no file system busy.
 */
static struct file_system {
	struct file_system *next;
	dev_t device;
	long type;
	char directory[PATH_MAX];
} *_Atomic file_systems;

static struct file_system *file_system_of(dev_t device)
{
	struct file_system *known = file_systems;

	while (known != NULL && known->device != device)
		known = known->next;
	return known;
}

void file_system_note(dev_t device, const char *directory)
{
	struct file_system *known;
	struct statfs system;

	if (file_system_of(device) != NULL)
		return;
	known = require(malloc(sizeof(*known)));
	*known = (struct file_system){.next = file_systems, .device = device};
	known->type = statfs(*directory ? directory : "/", &system) == 0 ? system.f_type : 0;
	strcpy(known->directory, directory);
	file_systems = known;
}

static long type_of(dev_t device)
{
	const struct file_system *system = file_system_of(device);

	return system == NULL ? 0 : system->type;
}

bool file_system_has_timed_caches(dev_t device)
{
	return type_of(device) == FUSE_MAGIC || type_of(device) == BEEGFS_MAGIC;
}

bool file_system_is_local(dev_t device)
{
	long type = type_of(device);

	return type == EXT4_SUPER_MAGIC || type == XFS_SUPER_MAGIC || type == BTRFS_SUPER_MAGIC || type == F2FS_SUPER_MAGIC ||
	       type == ZFS_MAGIC || type == TMPFS_MAGIC || type == RAMFS_MAGIC || type == OVERLAYFS_SUPER_MAGIC;
}

bool file_system_may_be_stale(dev_t device)
{
	return type_of(device) == NFS_SUPER_MAGIC || file_system_has_timed_caches(device);
}

bool file_system_is_nfs(dev_t device)
{
	return type_of(device) == NFS_SUPER_MAGIC;
}

bool file_system_has_stable_handles(dev_t device)
{
	return file_system_of(device) != NULL && type_of(device) != FUSE_MAGIC;
}

/* Returns whether an errno of a lookup describes the path, and not a failure of the storage. */
static bool is_of_path(int error)
{
	return error == ENOENT || error == ENOTDIR || error == EACCES || error == ELOOP || error == ENAMETOOLONG;
}

int file_systems_sync(void)
{
	int error = 0;

	for (const struct file_system *known = file_systems; known != NULL; known = known->next) {
		char path[PATH_MAX];
		int fd;

		/* The job may have removed the directory. */
		strcpy(path, known->directory);
		while ((fd = open(*path ? path : "/", O_RDONLY | O_DIRECTORY | O_CLOEXEC)) < 0 && *path && is_of_path(errno))
			*strrchr(path, '/') = '\0';
		if (fd < 0 || syncfs(fd) != 0)
			error = errno;
		if (fd >= 0)
			close(fd);
	}
	return error;
}
