#define _GNU_SOURCE
#include "detours.h"

#include <elf.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "processes.h"

enum { PAGE_BYTES = 4096 };

uint64_t *detour_count(struct call_counter *table, pid_t tid)
{
	struct call_counter *own = &table[tid % DETOUR_COUNTERS];

	*own = (struct call_counter){tid, own->tid == tid ? own->calls + 1 : 1};
	return &own->calls;
}

/* A filter of the program's own might forbid the calls of a detour. The job has one filter more than its guard. */
static bool has_own_filter(pid_t tid)
{
	return process_number(tid, "status", "Seccomp_filters:", 10) != process_number(getpid(), "status", "Seccomp_filters:", 10) + 1;
}

/* The open file does not follow the process into another program. Only the process's own user can open it. */
int detour_open_memory(pid_t tid, bool (*still_waits)(void))
{
	char path[32];
	int memory;

	snprintf(path, sizeof(path), "/proc/%d/mem", (int)tid);
	process_use_rights(true);
	memory = open(path, O_RDWR | O_CLOEXEC);
	process_use_rights(false);
	if (memory < 0 || (still_waits() && !has_own_filter(tid)))
		return memory;
	close(memory);
	return -1;
}

bool detour_read(int memory, uint64_t address, void *to, size_t bytes)
{
	return pread(memory, to, bytes, (off_t)address) == (ssize_t)bytes;
}

/* Returns the address of the ELF header that belongs to a private mapping of code, or 0. */
static uint64_t find_header(pid_t tid, uint64_t site, uint64_t *mapping_end)
{
	uint64_t start, offset, inode, header = 0, header_inode = 0;
	FILE *maps = process_open_text(tid, "maps");
	char *line = NULL, access[8];
	size_t size_bytes = 0;
	bool is_found = false;

	while (!is_found && maps != NULL && getline(&line, &size_bytes, maps) > 0 &&
	       sscanf(line, "%lx-%lx %7s %lx %*s %lu", &start, mapping_end, access, &offset, &inode) == 5) {
		if (offset == 0) {
			header = start;
			header_inode = inode;
		}
		is_found = start <= site && site < *mapping_end;
	}
	free(line);
	if (maps != NULL)
		fclose(maps);
	return is_found && inode == header_inode && strcmp(access, "r-xp") == 0 ? header : 0;
}

/* With the unused rest of the last page of code, the process needs no further mapping. */
uint64_t detour_find_place(pid_t tid, int memory, uint64_t site, size_t bytes)
{
	uint64_t end = 0, header = find_header(tid, site, &end), place = end - bytes, bias = header;
	bool follows_code = false;
	Elf64_Phdr segment;
	Elf64_Ehdr file;

	if (header == 0 || end - site > INT32_MAX || !detour_read(memory, header, &file, sizeof(file)) ||
	    memcmp(file.e_ident, ELFMAG, SELFMAG) != 0)
		return 0;
	for (unsigned i = 0; i < file.e_phnum; i++) {
		uint64_t from, to;

		if (!detour_read(memory, header + file.e_phoff + i * sizeof(segment), &segment, sizeof(segment)))
			return 0;
		if (segment.p_type != PT_LOAD)
			continue;
		if (segment.p_offset == 0)
			bias = header - segment.p_vaddr;
		from = bias + segment.p_vaddr;
		to = from + segment.p_memsz;
		if (from < end && to > place)
			return 0;
		follows_code |= from <= site && site < to && end - to < PAGE_BYTES;
	}
	return follows_code ? place : 0;
}

bool detour_write(int memory, uint64_t site, uint64_t place, const void *code, size_t bytes)
{
	struct jump entry = jump_between(site, place);

	return pwrite(memory, code, bytes, (off_t)place) == (ssize_t)bytes && pwrite(memory, &entry, sizeof(entry), (off_t)site) == sizeof(entry);
}
