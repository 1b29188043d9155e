#define _GNU_SOURCE
#include "streams.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/kcmp.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "relay.h"
#include "shared_files.h"

#define NULL_DEVICE makedev(1, 3)

static bool prefers_files;

/* Returns the next name of a directory in /proc that is a number, or -1 at the end. */
static int next_number(DIR *directory)
{
	struct dirent *entry;

	while (directory != NULL && (entry = readdir(directory)) != NULL)
		if (entry->d_name[0] >= '0' && entry->d_name[0] <= '9')
			return atoi(entry->d_name);
	return -1;
}

int streams_find_extra_descriptor(void)
{
	DIR *descriptors = opendir("/proc/self/fd");
	int fd;

	do
		fd = next_number(descriptors);
	while (fd >= 0 && (fd < STREAMS || (fcntl(fd, F_GETFD) & FD_CLOEXEC) != 0));
	if (descriptors != NULL)
		closedir(descriptors);
	return fd;
}

/* Returns 0 if a descriptor of this process and one of another share their file offset, -1 on errors (kcmp(2)). */
static long compare(int fd, pid_t other, int other_fd)
{
	return syscall(SYS_kcmp, getpid(), other, KCMP_FILE, fd, other_fd);
}

static bool parent_file_is(const char *name, const char *expected)
{
	char path[64], text[32] = "";
	int fd;

	snprintf(path, sizeof(path), "/proc/%d/task/%d/%s", getppid(), getppid(), name);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	(void)!read(fd, text, sizeof(text) - 1);
	close(fd);
	return strcmp(text, expected) == 0;
}

/* Returns true if the parent has one thread, and this thread waits for its only child. */
static bool parent_only_waits(void)
{
	char path[32], children[16];
	struct stat threads;

	snprintf(path, sizeof(path), "/proc/%d/task", getppid());
	snprintf(children, sizeof(children), "%d ", getpid());
	return stat(path, &threads) == 0 && threads.st_nlink == 3 && /* two links, and one per thread */
	       parent_file_is("wchan", "do_wait") && parent_file_is("children", children);
}

/* Returns true if a process shares the file offset of a descriptor. Sets `visible` if the process can be examined. */
static bool shares_offset(int fd, pid_t other, bool *visible)
{
	char path[32];
	DIR *descriptors;
	int other_fd;

	snprintf(path, sizeof(path), "/proc/%d/fd", other);
	descriptors = opendir(path);
	*visible = descriptors != NULL;
	do
		other_fd = next_number(descriptors);
	while (other_fd >= 0 && compare(fd, other, other_fd) != 0);
	if (descriptors != NULL)
		closedir(descriptors);
	return other_fd >= 0;
}

/*
 * Returns true if no other process uses the file offset while the job runs. A reopened file has its own offset. So the
 * jobs of `for …; do fulcrum run … & done >log` would overwrite each other's output. A parent that waits may share the
 * offset of an input. It must not share that of an output, because it may write in a trap, or after the job was killed.
 */
static bool owns_offset(int fd, bool writes)
{
	DIR *processes = opendir("/proc");
	bool owns = processes != NULL && compare(fd, getpid(), fd) == 0;
	bool visible = false;

	for (pid_t other; owns && (other = next_number(processes)) >= 0;) {
		bool shares = other != getpid() && shares_offset(fd, other, &visible);

		/* The parent of an orphan is hidden, but it has not opened the file. */
		owns = other == getppid() && !(prefers_files && other == 1) ? visible && (!shares || (!writes && parent_only_waits())) : !shares;
	}
	if (processes != NULL)
		closedir(processes);
	return owns;
}

void streams_skip_output(int fd)
{
	struct statx file;

	if (statx(fd, "", AT_EMPTY_PATH | AT_STATX_FORCE_SYNC, STATX_SIZE, &file) == 0)
		lseek(fd, (off_t)file.stx_size, SEEK_SET);
}

void streams_prefer_files(void)
{
	prefers_files = true;
}

static bool may_reopen(int fd, int flags)
{
	struct statfs system;

	if ((flags & O_APPEND) == 0)
		return owns_offset(fd, (flags & O_ACCMODE) != O_RDONLY && !prefers_files);
	/* If several clients of an NFS server append to one file, data gets lost (open(2)). */
	return fstatfs(fd, &system) == 0 && system.f_type != NFS_SUPER_MAGIC;
}

static bool reopen(int fd, const struct stat *file, int flags)
{
	char link[32], path[PATH_MAX] = "";
	int64_t flags_and_stream = (int64_t)(flags & (O_ACCMODE | O_APPEND | O_SYNC)) << 32 | fd;

	if (S_ISCHR(file->st_mode) && file->st_rdev == NULL_DEVICE)
		return channel_request(FRAME_REOPEN, flags_and_stream, "/dev/null");
	snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	return S_ISREG(file->st_mode) && readlink(link, path, sizeof(path) - 1) > 0 && is_shared_file(fd, path) &&
	       may_reopen(fd, flags) && channel_request(FRAME_REOPEN, flags_and_stream, path);
}

static enum stream_mode prepare(int fd)
{
	struct stat file, output;

	if (fstat(fd, &file) != 0)
		return STREAM_CLOSED;
	/* If output and error lead to one place, they also share one descriptor in the job. This keeps their order. */
	if (fd == STDERR_FILENO && fstat(STDOUT_FILENO, &output) == 0 && file.st_dev == output.st_dev &&
	    file.st_ino == output.st_ino)
		return STREAM_AS_OUTPUT;
	return reopen(fd, &file, fcntl(fd, F_GETFL)) ? STREAM_REOPENED : STREAM_RELAYED;
}

void streams_prepare(struct job_start *start)
{
	struct stat file;

	for (int fd = 0; fd < STREAMS; fd++) {
		start->is_pipe[fd] = fstat(fd, &file) == 0 && (S_ISFIFO(file.st_mode) || S_ISSOCK(file.st_mode));
		start->modes[fd] = prepare(fd);
		start->offsets[fd] = lseek(fd, 0, SEEK_CUR);
	}
}

void streams_finish(const struct job_start *start, const struct job_end *end)
{
	for (int fd = 0; fd < STREAMS; fd++)
		if (start->modes[fd] == STREAM_REOPENED)
			lseek(fd, end->offsets[fd], SEEK_SET);
	/* The relay reads ahead. A loop such as `while read line; do fulcrum run …; done <list` needs these bytes. */
	if (start->modes[STDIN_FILENO] == STREAM_RELAYED && !start->is_pipe[STDIN_FILENO]) {
		relay_stop(STDIN_FILENO);
		lseek(STDIN_FILENO, start->offsets[STDIN_FILENO] + end->input_bytes, SEEK_SET);
	}
}

void streams_close(int fd)
{
	int null = open("/dev/null", O_RDWR);

	if (null < 0) {
		close(fd);
	} else if (null != fd) {
		dup2(null, fd);
		close(null);
	}
}
