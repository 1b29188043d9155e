#define _GNU_SOURCE
#include "processes.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

bool process_for_each(pid_t pid, const char *directory, void (*visit)(pid_t pid, int number))
{
	char path[64];
	DIR *listing;

	snprintf(path, sizeof(path), "/proc/%d/%s", (int)pid, directory);
	listing = opendir(path);
	if (listing == NULL)
		return errno == ENOENT || !process_has_memory(pid);
	for (struct dirent *entry; (entry = readdir(listing)) != NULL;)
		if (isdigit(*entry->d_name))
			visit(pid, atoi(entry->d_name));
	closedir(listing);
	return true;
}

void process_for_descendants(pid_t pid, void (*visit)(pid_t pid))
{
	char pattern[64];
	glob_t lists;

	snprintf(pattern, sizeof(pattern), "/proc/%d/task/*/children", (int)pid);
	if (glob(pattern, GLOB_NOSORT, NULL, &lists) != 0)
		return;
	for (size_t i = 0; i < lists.gl_pathc; i++) {
		FILE *children = fopen(lists.gl_pathv[i], "re");

		for (int child; children != NULL && fscanf(children, "%d", &child) == 1;) {
			visit(child);
			process_for_descendants(child, visit);
		}
		if (children != NULL)
			fclose(children);
	}
	globfree(&lists);
}

long long process_number(pid_t pid, const char *file, const char *key, int base)
{
	char path[64], *line = NULL;
	long long number = -1;
	size_t size_bytes = 0;
	FILE *text;

	snprintf(path, sizeof(path), "/proc/%d/%s", (int)pid, file);
	text = fopen(path, "re");
	if (text == NULL)
		return -1;
	while (number == -1 && getline(&line, &size_bytes, text) > 0)
		if (strncmp(line, key, strlen(key)) == 0)
			number = (long long)strtoull(line + strlen(key), NULL, base);
	free(line);
	fclose(text);
	return number;
}

bool process_read(pid_t pid, const char *file, char *text, size_t size_bytes)
{
	char path[64];
	ssize_t length;
	int fd;

	snprintf(path, sizeof(path), "/proc/%d/%s", (int)pid, file);
	fd = open(path, O_RDONLY | O_CLOEXEC);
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

bool process_is_keeper(pid_t pid)
{
	return process_number(pid, "status", "Name:\tfulcrum-keeper", 10) == 0;
}

bool process_has_memory(pid_t pid)
{
	return process_number(pid, "status", "VmSize:", 10) > 0;
}
