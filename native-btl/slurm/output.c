#define _GNU_SOURCE
#include "output.h"

#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* See SideFiles.java. */
#define SIDE_SUFFIX ".requeued"

static bool has_left_side_file[STDERR_FILENO + 1];
static char paths[STDERR_FILENO + 1][PATH_MAX];
static ino_t inodes[STDERR_FILENO + 1];

void output_leave_side_files(void)
{
	for (int stream = STDOUT_FILENO; stream <= STDERR_FILENO && getenv("SLURM_RESTART_COUNT") != NULL; stream++) {
		char link[32], path[PATH_MAX] = "";
		ssize_t length;
		int file;

		snprintf(link, sizeof(link), "/proc/self/fd/%d", stream);
		length = readlink(link, path, sizeof(path) - 1) - (ssize_t)strlen(SIDE_SUFFIX);
		if (length <= 0 || strcmp(path + length, SIDE_SUFFIX) != 0)
			continue;
		path[length] = '\0';
		if ((file = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0666)) < 0)
			continue;
		has_left_side_file[stream] = dup2(file, stream) == stream;
		close(file);
	}
}

void output_begin_again(void)
{
	for (int stream = STDOUT_FILENO; stream <= STDERR_FILENO; stream++)
		if (has_left_side_file[stream] && ftruncate(stream, 0) != 0)
			perror("fulcrum: cannot truncate the job's output");
}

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
