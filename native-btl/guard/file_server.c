#define _GNU_SOURCE
#include "file_server.h"

#include <fcntl.h>

#include "support.h"

bool file_server_status(const char *path, struct statx *status)
{
	return statx(AT_FDCWD, path, AT_SYMLINK_NOFOLLOW | AT_STATX_FORCE_SYNC, STATX_BASIC_STATS, status) == 0;
}

void file_server_refresh_directory(const char *path)
{
	struct statx status;

	file_server_status(DIRECTORY_OF(path), &status);
}

bool file_server_has(const char *path)
{
	struct statx status;

	return file_server_status(DIRECTORY_OF(path), &status) && file_server_status(path, &status);
}
