#define _GNU_SOURCE
#include "processes.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/capability.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sysexits.h>
#include <unistd.h>

#include "support.h"

static _Thread_local bool uses_rights;

void process_use_rights(bool uses)
{
	struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
	struct __user_cap_data_struct sets[2] = {{uses ? 1U << CAP_SYS_PTRACE : 0, 1U << CAP_SYS_PTRACE, 0}};

	/* The capabilities are a part of root's own rights. Without them, the files of its processes are hidden. */
	if (geteuid() != 0 && syscall(SYS_capset, &header, sets) != 0)
		_exit(EX_NOPERM);
	uses_rights = uses;
}

/* The mount option hidepid hides each process that the user may not trace, such as the keeper. */
static int open_file(pid_t pid, const char *file)
{
	char path[64];
	int fd;

	snprintf(path, sizeof(path), "/proc/%d/%s", (int)pid, file);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0 && (errno == ENOENT || errno == EPERM) && !uses_rights) {
		process_use_rights(true);
		fd = open(path, O_RDONLY | O_CLOEXEC);
		process_use_rights(false);
	}
	return fd;
}

FILE *process_open_text(pid_t pid, const char *file)
{
	int fd = open_file(pid, file);

	return fd < 0 ? NULL : require(fdopen(fd, "r"));
}

static DIR *open_listing(pid_t pid, const char *directory)
{
	int fd = open_file(pid, directory);
	DIR *listing = fd < 0 ? NULL : fdopendir(fd);

	if (fd >= 0 && listing == NULL)
		close(fd);
	return listing;
}

/* Returns -1 at the end, and then closes the listing. */
static int next_number(DIR *listing)
{
	for (struct dirent *entry; (entry = readdir(listing)) != NULL;)
		if (isdigit(*entry->d_name))
			return atoi(entry->d_name);
	closedir(listing);
	return -1;
}

bool process_for_each(pid_t pid, const char *directory, void (*visit)(pid_t pid, int number))
{
	DIR *listing = open_listing(pid, directory);

	if (listing == NULL)
		return errno == ENOENT || !process_has_memory(pid);
	for (int number; (number = next_number(listing)) >= 0;)
		visit(pid, number);
	return true;
}

void process_for_descendants(pid_t pid, void (*visit)(pid_t pid))
{
	DIR *threads = open_listing(pid, "task");
	char file[32];

	for (int tid; threads != NULL && (tid = next_number(threads)) >= 0;) {
		FILE *children;

		snprintf(file, sizeof(file), "task/%d/children", tid);
		children = process_open_text(pid, file);
		for (int child; children != NULL && fscanf(children, "%d", &child) == 1;) {
			visit(child);
			process_for_descendants(child, visit);
		}
		if (children != NULL)
			fclose(children);
	}
}

long long process_number(pid_t pid, const char *file, const char *key, int base)
{
	FILE *text = process_open_text(pid, file);
	long long number = -1;
	size_t size_bytes = 0;
	char *line = NULL;

	if (text == NULL)
		return -1;
	while (number == -1 && getline(&line, &size_bytes, text) > 0)
		if (strncmp(line, key, strlen(key)) == 0)
			number = (long long)strtoull(line + strlen(key), NULL, base);
	free(line);
	fclose(text);
	return number;
}

long long descriptor_number(pid_t pid, int fd, const char *key, int base)
{
	char file[32];

	snprintf(file, sizeof(file), "fdinfo/%d", fd);
	return process_number(pid, file, key, base);
}

bool process_read(pid_t pid, const char *file, char *text, size_t size_bytes)
{
	int fd = open_file(pid, file);
	ssize_t length;

	if (fd < 0)
		return false;
	length = read(fd, text, size_bytes - 1);
	close(fd);
	text[length > 0 ? length : 0] = '\0';
	return length > 0;
}

long long thread_stat_field(pid_t tid, int field)
{
	char file[32], text[1200], *at;

	snprintf(file, sizeof(file), "task/%d/stat", (int)tid);
	at = process_read(tid, file, text, sizeof(text)) ? strrchr(text, ')') : NULL;
	for (int passed = 2; passed < field && at != NULL; passed++)
		at = strchr(at + 1, ' ');
	return at == NULL ? -1 : atoll(at);
}

pid_t thread_inner_id(pid_t tid)
{
	char text[16384], *line = process_read(tid, "status", text, sizeof(text)) ? strstr(text, "\nNSpid:\t") : NULL;

	if (line == NULL)
		return -1;
	*strchrnul(line + 1, '\n') = '\0';
	return atoi(strrchr(line, '\t'));
}

bool process_is_helper(pid_t pid)
{
	return process_number(pid, "status", "Name:\tfulcrum-keeper", 10) == 0 ||
	       process_number(pid, "status", "Name:\tstarter-suid", 10) == 0;
}

bool process_serves_image(pid_t tid)
{
	char link[32], path[PATH_MAX] = "", *name;

	snprintf(link, sizeof(link), "/proc/%d/exe", (int)tid);
	name = readlink(link, path, sizeof(path) - 1) > 0 ? strrchr(path, '/') : NULL;
	return name != NULL && strncmp(name, "/squashfuse", strlen("/squashfuse")) == 0;
}

bool process_is_invisible(pid_t pid)
{
	char path[64];

	snprintf(path, sizeof(path), "/proc/%d/status", (int)pid);
	return access(path, F_OK) != 0;
}

bool process_has_memory(pid_t pid)
{
	return process_number(pid, "status", "VmSize:", 10) > 0;
}
