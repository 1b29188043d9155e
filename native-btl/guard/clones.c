#define _GNU_SOURCE
#include "clones.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "undo_log.h"

/* A smaller range is not worth a file of its own. */
enum { MIN_BYTES = 4 << 20 };

static dev_t unable_device;

static bool clone_to(const char *place, const struct target *file, off_t from, off_t bytes)
{
	int source = open(file->path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	int clone = source < 0 ? -1 : open(place, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	struct file_clone_range range = {source, (uint64_t)from, (uint64_t)bytes, 0};
	bool is_cloned = clone >= 0 && ioctl(clone, FICLONERANGE, &range) == 0 && fsync(clone) == 0;

	if (!is_cloned && (errno == EOPNOTSUPP || errno == EXDEV))
		unable_device = file->status.st_dev;
	if (source >= 0)
		close(source);
	if (clone >= 0)
		close(clone);
	if (clone >= 0 && !is_cloned)
		unlink(place);
	return is_cloned;
}

void clone_record(const struct target *file, uint64_t serial, const char *place, off_t from, off_t bytes)
{
	int64_t data[] = {atoll(strrchr(place, '/') + 1), bytes};

	undo_log_add(UNDO_CLONED, serial, file->path, &file->status, from, data, sizeof(data));
}

bool clone_save(const struct target *file, uint64_t serial, off_t from, off_t bytes)
{
	const char *place;

	if (bytes < MIN_BYTES || file->status.st_dev == unable_device)
		return false;
	place = undo_log_new_place();
	if (!clone_to(place, file, from, bytes))
		return false;
	clone_record(file, serial, place, from, bytes);
	return true;
}
