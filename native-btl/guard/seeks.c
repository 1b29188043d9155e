#define _GNU_SOURCE
#include "seeks.h"

#include <elf.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "filter.h"
#include "processes.h"
#include "tracer.h"

/* A thread gets a detour after MIN_SEEKS waiting calls. After a failure, the next attempt waits for twice as many. */
enum { MIN_SEEKS = 64, COUNTED_THREADS = 1024 };
enum { PAGE_BYTES = 4096, FUNCTION_ALIGNMENT = 16, JUMP_OPCODE = 0xe9, JUMP_BYTES = 5, SYSCALL_BYTES = 2 };

struct __attribute__((packed)) jump {
	uint8_t opcode;
	int32_t distance;
};

/* The code changes only registers that a function need not preserve. A failed fcntl(2) earns no pass. */
struct __attribute__((packed)) detour {
	uint8_t check[30];
	uint64_t pass;
	uint8_t replaced[JUMP_BYTES];
	struct jump back;
};

static const struct detour template = {
	.check = {0x49, 0x89, 0xf0,	/* mov %rsi, %r8 */
		  0xbe, 3, 0, 0, 0,	/* mov $F_GETFL, %esi */
		  0xb8, 72, 0, 0, 0,	/* mov $SYS_fcntl, %eax */
		  0x0f, 0x05,		/* syscall */
		  0x4c, 0x89, 0xc6,	/* mov %r8, %rsi */
		  0x45, 0x31, 0xd2,	/* xor %r10d, %r10d */
		  0xa9, 3, 0, 0, 0x80,	/* test $(INT_MIN | O_ACCMODE), %eax */
		  0x75, 10,		/* jnz replaced */
		  0x49, 0xba},		/* movabs $pass, %r10 */
	.replaced = {0xb8, 8, 0, 0, 0}, /* mov $SYS_lseek, %eax */
};

static bool read_at(int memory, uint64_t address, void *to, size_t bytes)
{
	return pread(memory, to, bytes, (off_t)address) == (ssize_t)bytes;
}

/* Recognizes glibc's whole function: [endbr64;] mov $SYS_lseek, %eax; syscall; cmp $-4096, %rax; ja ...; ret */
static bool is_library_seek(int memory, uint64_t site)
{
	struct {
		uint8_t endbr[4], call[14], distance, ret;
	} code;

	if (!read_at(memory, site - sizeof(code.endbr), &code, sizeof(code)))
		return false;
	return site % FUNCTION_ALIGNMENT == (memcmp(code.endbr, "\xf3\x0f\x1e\xfa", sizeof(code.endbr)) == 0 ? sizeof(code.endbr) : 0) &&
	       memcmp(code.call, "\xb8\x08\0\0\0\x0f\x05\x48\x3d\0\xf0\xff\xff\x77", sizeof(code.call)) == 0 && code.ret == 0xc3;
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

/* Returns a place in the unused rest of the last page of code, or 0. So the process needs no further mapping. */
static uint64_t find_place(pid_t tid, int memory, uint64_t site)
{
	uint64_t end = 0, header = find_header(tid, site, &end), place = end - sizeof(struct detour), bias = header;
	bool follows_code = false;
	Elf64_Phdr segment;
	Elf64_Ehdr file;

	if (header == 0 || end - site > INT32_MAX || !read_at(memory, header, &file, sizeof(file)) ||
	    memcmp(file.e_ident, ELFMAG, SELFMAG) != 0)
		return 0;
	for (unsigned i = 0; i < file.e_phnum; i++) {
		uint64_t from, to;

		if (!read_at(memory, header + file.e_phoff + i * sizeof(segment), &segment, sizeof(segment)))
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

/* A file with two such functions has room for only one detour. */
static bool is_free(int memory, uint64_t place)
{
	struct detour present;

	return read_at(memory, place, &present, sizeof(present)) && memcmp(present.check, template.check, sizeof(template.check)) != 0;
}

static bool can_add_detour(pid_t tid, int memory, uint64_t site, uint64_t *place)
{
	return is_library_seek(memory, site) && (*place = find_place(tid, memory, site)) != 0 && is_free(memory, *place);
}

static struct jump jump_between(uint64_t from, uint64_t to)
{
	return (struct jump){JUMP_OPCODE, (int32_t)(to - from - JUMP_BYTES)};
}

/* The jump replaces one whole instruction, so each stopped thread is either before or behind it. */
static bool write_detour(int memory, uint64_t site, uint64_t place)
{
	struct jump entry = jump_between(site, place);
	struct detour detour = template;

	detour.pass = filter_seek_pass(site + JUMP_BYTES + SYSCALL_BYTES);
	detour.back = jump_between(place + sizeof(detour) - JUMP_BYTES, site + JUMP_BYTES);
	return pwrite(memory, &detour, sizeof(detour), (off_t)place) == sizeof(detour) &&
	       pwrite(memory, &entry, sizeof(entry), (off_t)site) == sizeof(entry);
}

/* A filter of the program's own might forbid fcntl(2). The job has one filter more than its guard. */
static bool has_own_filter(pid_t tid)
{
	return process_number(tid, "status", "Seccomp_filters:", 10) != process_number(getpid(), "status", "Seccomp_filters:", 10) + 1;
}

/* The open file does not follow the process into another program. Only the process's own user can open it. */
static bool add_detour(pid_t tid, uint64_t site, bool (*still_waits)(void))
{
	bool is_added = false;
	uint64_t place;
	char path[32];
	int memory;

	snprintf(path, sizeof(path), "/proc/%d/mem", (int)tid);
	process_use_rights(true);
	memory = open(path, O_RDWR | O_CLOEXEC);
	process_use_rights(false);
	if (memory < 0)
		return false;
	if (still_waits() && !has_own_filter(tid) && can_add_detour(tid, memory, site, &place)) {
		is_added = tracer_hold(tid) && write_detour(memory, site, place);
		tracer_end_hold();
	}
	close(memory);
	return is_added;
}

void seeks_note_read_only(pid_t tid, uint64_t return_address, bool (*still_waits)(void))
{
	static struct counter {
		pid_t tid;
		uint64_t seeks;
	} counters[COUNTED_THREADS];
	struct counter *own = &counters[tid % COUNTED_THREADS];

	*own = (struct counter){tid, own->tid == tid ? own->seeks + 1 : 1};
	if (own->seeks >= MIN_SEEKS && (own->seeks & (own->seeks - 1)) == 0 &&
	    add_detour(tid, return_address - SYSCALL_BYTES - JUMP_BYTES, still_waits))
		own->seeks = 0;
}
