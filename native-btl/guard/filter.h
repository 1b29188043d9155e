/* The calls that wait for the guard. */
#ifndef FULCRUM_FILTER_H
#define FULCRUM_FILTER_H

#include <signal.h>
#include <stdbool.h>
#include <stdint.h>

/* Has bit N for signal N. A thread causes these signals itself, so they never interrupt its calls. */
#define FILTER_OWN_SIGNALS \
	(1U << SIGSEGV | 1U << SIGBUS | 1U << SIGFPE | 1U << SIGILL | 1U << SIGTRAP | 1U << SIGSYS | 1U << SIGABRT | \
	 1U << SIGPIPE | 1U << SIGXFSZ)

/* Older headers lack this number. */
enum { NR_FCHMODAT2 = 452 };

/* Installs the filter in the calling process, which must be root. Returns the listener, or -1. */
long guard_install_filter(void);

/* Returns whether a call waits for the guard, at least with some arguments. */
bool filter_may_hold(long number);

/*
 * Returns the fourth argument with which lseek(2) does not wait, and the sixth for pwrite(2). It is valid only for the
 * instruction before this address, so a pass that has stayed in a register does not help another call.
 */
uint64_t filter_pass(uint64_t return_address);

#endif
