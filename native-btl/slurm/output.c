#define _GNU_SOURCE
#include "output.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

static char paths[STDERR_FILENO + 1][PATH_MAX];
static ino_t inodes[STDERR_FILENO + 1];

void output_remember(void)
{
	for (int stream = STDOUT_FILENO; stream <= STDERR_FILENO; stream++) {
		struct stat status;
		char link[32];

		snprintf(link, sizeof(link), "/proc/self/fd/%d", stream);
		if (fstat(stream, &status) == 0 && S_ISREG(status.st_mode) && readlink(link, paths[stream], PATH_MAX - 1) > 0)
			inodes[stream] = status.st_ino;
	}
}

void output_reopen(void)
{
	for (int stream = STDOUT_FILENO; stream <= STDERR_FILENO; stream++) {
		struct stat status;
		int file;

		if (stat(paths[stream], &status) != 0 || !S_ISREG(status.st_mode) || status.st_ino == inodes[stream] ||
		    (file = open(paths[stream], O_WRONLY | O_APPEND | O_CLOEXEC)) < 0)
			continue;
		dup2(file, stream);
		close(file);
		inodes[stream] = status.st_ino;
	}
}
