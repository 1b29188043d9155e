/*
 * Keeps the seeks of read-only descriptors away from the guard (decision 33). The filter cannot see how a descriptor was
 * opened. So in a process that seeks often, the C library's lseek gets a detour that asks the kernel. Any other code
 * still waits for the guard. Used by one thread.
 */
#ifndef FULCRUM_SEEKS_H
#define FULCRUM_SEEKS_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* Counts a waiting lseek(2) of a read-only descriptor. `return_address` follows its syscall instruction. */
void seeks_note_read_only(pid_t tid, uint64_t return_address, bool (*still_waits)(void));

#endif
