#define _GNU_SOURCE
#include "holders.h"

#include <fcntl.h>
#include <linux/kcmp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "known_files.h"
#include "processes.h"
#include "support.h"

enum { KCMP_LESS = 1 };

static void (*visitor)(struct file *file, const struct holder *holder);
static void (*mapping_visitor)(const struct mapping *mapping);
static pid_t keeper;
static const struct file *wanted;
static bool is_complete, is_found;

void holders_start(pid_t keeper_pid)
{
	keeper = keeper_pid;
}

static bool is_open_for_writing(const char *link)
{
	struct stat status;

	return lstat(link, &status) == 0 && (status.st_mode & S_IWUSR) != 0;
}

static void scan_descriptor(pid_t pid, int fd)
{
	struct holder holder = {.pid = pid, .fd = fd};
	char path[64], text[96];
	struct file *file;

	snprintf(path, sizeof(path), "/proc/%d/fd/%d", (int)pid, fd);
	file = is_open_for_writing(path) ? known_file_behind(path) : NULL;
	snprintf(path, sizeof(path), "fdinfo/%d", fd);
	if (file != NULL && process_read(pid, path, text, sizeof(text)) &&
	    sscanf(text, "pos: %ld flags: %o", &holder.offset, (unsigned *)&holder.flags) == 2)
		visitor(file, &holder);
}

static void scan_process(pid_t pid)
{
	if (!process_for_each(pid, "fd", scan_descriptor) && !process_is_helper(pid))
		is_complete = false;
}

bool holders_scan(void (*visit)(struct file *file, const struct holder *holder))
{
	visitor = visit;
	is_complete = true;
	process_for_descendants(keeper, scan_process);
	return is_complete && process_has_memory(keeper);
}

/* Returns the index at which a new description belongs. Returns -1 if it is known, or cannot be compared. */
static int place_of(struct holders *holders, const struct holder *holder)
{
	int low = 0, high = holders->descriptions;

	while (low < high) {
		int middle = (low + high) / 2;
		const struct holder *known = &holders->firsts[middle];
		long order = syscall(SYS_kcmp, known->pid, holder->pid, KCMP_FILE, known->fd, holder->fd);

		holders->is_incomplete |= order < 0;
		if (order <= 0)
			return -1;
		if (order == KCMP_LESS)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

void holders_add(struct holders *holders, const struct holder *holder)
{
	int place = place_of(holders, holder);

	if (holders->processes == 0 || holders->pids[holders->processes - 1] != holder->pid) {
		holders->pids = require(reallocarray(holders->pids, (size_t)holders->processes + 1, sizeof(pid_t)));
		holders->pids[holders->processes++] = holder->pid;
	}
	if (place < 0)
		return;
	holders->firsts = require(reallocarray(holders->firsts, (size_t)holders->descriptions + 1, sizeof(*holder)));
	memmove(holders->firsts + place + 1, holders->firsts + place, (size_t)(holders->descriptions++ - place) * sizeof(*holder));
	holders->firsts[place] = *holder;
	holders->has_overwriter |= (holder->flags & O_APPEND) == 0;
	holders->offset_sum += (unsigned long long)holder->offset;
	if (holder->offset > holders->max_offset)
		holders->max_offset = holder->offset;
}

void holders_free(struct holders *holders)
{
	if (holders != NULL) {
		free(holders->firsts);
		free(holders->pids);
	}
	free(holders);
}

void holders_scan_mappings(pid_t pid, void (*visit)(const struct mapping *mapping))
{
	char path[96], *line = NULL, text[PATH_MAX], access[8];
	unsigned long start, end, offset, inode;
	size_t size_bytes = 0;
	FILE *maps = process_open_text(pid, "maps");

	while (maps != NULL && getline(&line, &size_bytes, maps) > 0) {
		ssize_t length;

		if (sscanf(line, "%lx-%lx %7s %lx %*s %lu", &start, &end, access, &offset, &inode) != 5 || access[3] != 's')
			continue;
		snprintf(path, sizeof(path), "/proc/%d/map_files/%lx-%lx", (int)pid, start, end);
		length = is_open_for_writing(path) ? readlink(path, text, sizeof(text) - 1) : 0;
		if (length > 0 && *text == '/') {
			text[length] = '\0';
			visit(&(struct mapping){pid, inode, (off_t)offset, access[1] == 'w', text});
		}
	}
	free(line);
	if (maps != NULL)
		fclose(maps);
}

static void scan_mappings(pid_t pid)
{
	holders_scan_mappings(pid, mapping_visitor);
}

void holders_scan_all_mappings(void (*visit)(const struct mapping *mapping))
{
	mapping_visitor = visit;
	process_for_descendants(keeper, scan_mappings);
}

static void compare_descriptor(struct file *file, const struct holder *holder)
{
	(void)holder;
	is_found |= file == wanted;
}

static void compare_mapping(const struct mapping *mapping)
{
	is_found |= mapping->inode == wanted->inode;
}

bool holders_exist(const struct file *file)
{
	wanted = file;
	is_found = false;
	if (!holders_scan(compare_descriptor))
		return true;
	holders_scan_all_mappings(compare_mapping);
	return is_found;
}
