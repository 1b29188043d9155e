#define _GNU_SOURCE
#include "seeks.h"

#include <string.h>
#include <unistd.h>

#include "detours.h"
#include "filter.h"
#include "tracer.h"

/* A thread gets a detour after MIN_SEEKS waiting calls. After a failure, the next attempt waits for twice as many. */
enum { MIN_SEEKS = 64, FUNCTION_ALIGNMENT = 16 };

/* The code changes only registers that a function need not preserve. A failed fcntl(2) earns no pass. */
struct __attribute__((packed)) detour {
	uint8_t check[30];
	uint64_t pass;
	uint8_t replaced[JUMP_BYTES];
	struct jump back;
};

_Static_assert(sizeof(struct detour) == SEEK_DETOUR_BYTES, "");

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

/* Recognizes glibc's whole function: [endbr64;] mov $SYS_lseek, %eax; syscall; cmp $-4096, %rax; ja ...; ret */
static bool is_library_seek(int memory, uint64_t site)
{
	struct {
		uint8_t endbr[4], call[14], distance, ret;
	} code;

	if (!detour_read(memory, site - sizeof(code.endbr), &code, sizeof(code)))
		return false;
	return site % FUNCTION_ALIGNMENT == (memcmp(code.endbr, "\xf3\x0f\x1e\xfa", sizeof(code.endbr)) == 0 ? sizeof(code.endbr) : 0) &&
	       memcmp(code.call, "\xb8\x08\0\0\0\x0f\x05\x48\x3d\0\xf0\xff\xff\x77", sizeof(code.call)) == 0 && code.ret == 0xc3;
}

/* A file with two such functions has room for only one detour. */
static bool is_free(int memory, uint64_t place)
{
	struct detour present;

	return detour_read(memory, place, &present, sizeof(present)) && memcmp(present.check, template.check, sizeof(template.check)) != 0;
}

static bool can_add_detour(pid_t tid, int memory, uint64_t site, uint64_t *place)
{
	return is_library_seek(memory, site) && (*place = detour_find_place(tid, memory, site, sizeof(struct detour))) != 0 && is_free(memory, *place);
}

/* The jump replaces one whole instruction, so each stopped thread is either before or behind it. */
static bool write_detour(int memory, uint64_t site, uint64_t place)
{
	struct detour detour = template;

	detour.pass = filter_pass(site + JUMP_BYTES + SYSCALL_BYTES);
	detour.back = jump_between(place + sizeof(detour) - JUMP_BYTES, site + JUMP_BYTES);
	return detour_write(memory, site, place, &detour, sizeof(detour));
}

static bool add_detour(pid_t tid, uint64_t site, bool (*still_waits)(void))
{
	int memory = detour_open_memory(tid, still_waits);
	bool is_added = false;
	uint64_t place;

	if (memory < 0)
		return false;
	if (can_add_detour(tid, memory, site, &place)) {
		is_added = tracer_hold(tid) && write_detour(memory, site, place);
		tracer_end_hold();
	}
	close(memory);
	return is_added;
}

void seeks_note_read_only(pid_t tid, uint64_t return_address, bool (*still_waits)(void))
{
	static struct call_counter counters[DETOUR_COUNTERS];
	uint64_t *seeks = detour_count(counters, tid);

	if (*seeks >= MIN_SEEKS && (*seeks & (*seeks - 1)) == 0 && add_detour(tid, return_address - SYSCALL_BYTES - JUMP_BYTES, still_waits))
		*seeks = 0;
}
