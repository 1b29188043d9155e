#define _GNU_SOURCE
#include "writes.h"

#include <fcntl.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <x86intrin.h>

#include "detours.h"
#include "filter.h"
#include "processes.h"
#include "running_calls.h"

/* A thread gets its detour after MIN_WRITES waiting calls, and a permit after each further WRITES_PER_PERMIT. */
enum { MIN_WRITES = 256, WRITES_PER_PERMIT = 8 };

/* A permit lasts 2^26 cycles of the time stamp counter. That is at most this long, at 1 GHz. */
enum { PERMIT_BITS = 26, PERMIT_MILLIS = 70, PERMITS = 4, CODE_BYTES = 160 };

/* The descriptor's number chooses the permit. The counter of another machine does not fit it. */
struct permit {
	uint64_t inode, start_cycles;
};

struct __attribute__((packed)) detour {
	uint8_t check[CODE_BYTES];
	struct jump back;
	uint64_t pass;
	struct permit permits[PERMITS];
};

/*
 * Sets %r9 to the pass if both conditions hold:
 * - write(2) could reach the offset too, so each log has the old bytes.
 * - The file has a valid permit, so the guard expects the change.
 * The code leaves the red zone alone. It asks for no times, because NFS would then write the file back.
 */
extern const uint8_t write_check[CODE_BYTES];
__asm__(".pushsection .rodata\n"
	"write_check:\n"
	"	lea -128(%rsp), %rsp; push %rsi; push %rdx; push %r8; push %r10\n"
	"	xor %r9d, %r9d\n"
	"	xor %esi, %esi; mov $1, %edx; mov $8, %eax; syscall\n" /* lseek(fd, 0, SEEK_CUR) */
	"	cmp %r10, %rax; ja 1f\n"
	"	push $0; mov %rsp, %rsi; sub $256, %rsp; mov %rsp, %r8\n"
	"	mov $0x5000, %edx; mov $0x100, %r10d; mov $332, %eax; syscall\n" /* statx(fd, "", ..., STATX_INO) */
	"	mov 32(%rsp), %r8; add $264, %rsp; test %eax, %eax; jnz 1f\n"
	"	mov %edi, %ecx; and $3, %ecx; shl $4, %ecx; lea 2f+13(%rip), %rsi; add %rcx, %rsi\n"
	"	cmp (%rsi), %r8; jne 1f\n"
	"	rdtsc; shl $32, %rdx; or %rdx, %rax; sub 8(%rsi), %rax; shr $26, %rax; jnz 1f\n"
	"	mov 2f+5(%rip), %r9\n"
	"1:	pop %r10; pop %r8; pop %rdx; pop %rsi; lea 128(%rsp), %rsp\n"
	"	mov $18, %eax\n" /* the replaced instruction */
	"	.org write_check + 160, 0x90\n"
	"2:	.popsection");

_Static_assert(offsetof(struct detour, pass) == CODE_BYTES + 5 && offsetof(struct detour, permits) == CODE_BYTES + 13, "");

static uint64_t latest_start;
static bool is_paused;

/*
 * Recognizes glibc's code for a process without threads: mov $SYS_pwrite64, %eax; syscall; cmp $-4096, %rax; ja ...; ret
 * The code for threads can be cancelled, and no stack could be unwound from a detour.
 */
static bool is_library_write(int memory, uint64_t site)
{
	struct {
		uint8_t call[14], distance, ret;
	} code;

	return detour_read(memory, site, &code, sizeof(code)) && code.ret == 0xc3 &&
	       memcmp(code.call, "\xb8\x12\0\0\0\x0f\x05\x48\x3d\0\xf0\xff\xff\x77", sizeof(code.call)) == 0;
}

static bool has_detour_at(int memory, uint64_t place)
{
	uint8_t present[CODE_BYTES];

	return detour_read(memory, place, present, sizeof(present)) && memcmp(present, write_check, sizeof(present)) == 0;
}

/* Returns the place of the detour to which a site jumps, or 0. */
static uint64_t find_detour(int memory, uint64_t site)
{
	struct jump entry;

	if (!detour_read(memory, site, &entry, sizeof(entry)) || entry.opcode != JUMP_OPCODE)
		return 0;
	return has_detour_at(memory, site + JUMP_BYTES + (uint64_t)entry.distance) ? site + JUMP_BYTES + (uint64_t)entry.distance : 0;
}

static uint64_t add_detour(pid_t tid, int memory, uint64_t site)
{
	uint64_t place = is_library_write(memory, site) ? detour_find_place(tid, memory, site, sizeof(struct detour) + SEEK_DETOUR_BYTES) : 0;
	struct detour detour = {.back = jump_between(place + CODE_BYTES, site + JUMP_BYTES),
				.pass = filter_pass(site + JUMP_BYTES + SYSCALL_BYTES)};

	memcpy(detour.check, write_check, CODE_BYTES);
	return place != 0 && !has_detour_at(memory, place) && detour_write(memory, site, place, &detour, sizeof(detour)) ? place : 0;
}

static bool grant(pid_t tid, int fd, int memory, uint64_t place)
{
	struct permit permit;
	struct statx status;
	char link[64];

	snprintf(link, sizeof(link), "/proc/%d/fd/%d", (int)tid, fd);
	if (statx(AT_FDCWD, link, AT_STATX_DONT_SYNC, STATX_INO, &status) != 0)
		return false;
	permit = (struct permit){status.stx_ino, latest_start = __rdtsc()};
	running_calls_prolong(PERMIT_MILLIS);
	place += offsetof(struct detour, permits) + (unsigned)fd % PERMITS * sizeof(permit);
	return pwrite(memory, &permit, sizeof(permit), (off_t)place) == sizeof(permit);
}

/* The only thread of the process waits in its call, so the code can change without a stop. */
static bool give_permit(pid_t tid, int fd, uint64_t site, bool (*still_waits)(void))
{
	int memory = process_number(tid, "status", "Threads:", 10) == 1 ? detour_open_memory(tid, still_waits) : -1;
	uint64_t place;
	bool is_given;

	if (memory < 0)
		return false;
	place = find_detour(memory, site) ?: add_detour(tid, memory, site);
	is_given = place != 0 && grant(tid, fd, memory, place);
	close(memory);
	return is_given;
}

/* After a failure, the next attempt waits for twice as many calls. */
void writes_note_covered(pid_t tid, int fd, uint64_t return_address, bool (*still_waits)(void))
{
	static struct call_counter counters[DETOUR_COUNTERS];
	uint64_t *writes = detour_count(counters, tid);

	if (*writes >= MIN_WRITES && (*writes & (*writes - 1)) == 0 && !is_paused &&
	    give_permit(tid, fd, return_address - SYSCALL_BYTES - JUMP_BYTES, still_waits))
		*writes = MIN_WRITES - WRITES_PER_PERMIT;
}

void writes_pause(void)
{
	is_paused = true;
	while ((__rdtsc() - latest_start) >> PERMIT_BITS == 0)
		usleep(1000);
}

void writes_resume(void)
{
	is_paused = false;
}
