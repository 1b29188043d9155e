/* Adds code to the C library of a process, and leads a system call through it (docs/decisions/0033). */
#ifndef FULCRUM_DETOURS_H
#define FULCRUM_DETOURS_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

enum { JUMP_OPCODE = 0xe9, JUMP_BYTES = 5, SYSCALL_BYTES = 2 };

/* The last bytes of a library's code page belong to the detour of lseek(2). That of pwrite(2) precedes them. */
enum { SEEK_DETOUR_BYTES = 48 };

struct __attribute__((packed)) jump {
	uint8_t opcode;
	int32_t distance;
};

static inline struct jump jump_between(uint64_t from, uint64_t to)
{
	return (struct jump){JUMP_OPCODE, (int32_t)(to - from - JUMP_BYTES)};
}

/* Counts a waiting call of a thread in a table with DETOUR_COUNTERS entries. Returns the thread's counter. */
enum { DETOUR_COUNTERS = 1024 };
struct call_counter {
	pid_t tid;
	uint64_t calls;
};
uint64_t *detour_count(struct call_counter *table, pid_t tid);

/* Opens the memory of a thread whose call waits. Returns -1 if the process cannot get a detour. */
int detour_open_memory(pid_t tid, bool (*still_waits)(void));

bool detour_read(int memory, uint64_t address, void *to, size_t bytes);

/* Returns the address of the last `bytes` bytes of the code around `site`, if the library does not use them; or 0. */
uint64_t detour_find_place(pid_t tid, int memory, uint64_t site, size_t bytes);

/* Writes a detour, and then replaces the instruction at `site` by a jump to it. No thread of the process may run. */
bool detour_write(int memory, uint64_t site, uint64_t place, const void *code, size_t bytes);

#endif
