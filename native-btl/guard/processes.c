#define _GNU_SOURCE
#include "processes.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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

bool process_is_keeper(pid_t pid)
{
	return process_number(pid, "status", "Name:\tfulcrum-keeper", 10) == 0;
}

bool process_has_memory(pid_t pid)
{
	return process_number(pid, "status", "VmSize:", 10) > 0;
}
