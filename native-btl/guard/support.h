/* Small functions that several parts of the guard need. Thread-safe. */
#ifndef FULCRUM_SUPPORT_H
#define FULCRUM_SUPPORT_H

#include <stdint.h>
#include <sysexits.h>
#include <time.h>
#include <unistd.h>

#define MILLI_NANOS 1000000LL
#define SECOND_NANOS 1000000000LL

/* Compares two numbers for tsearch(3). */
#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

/* Orders a tree whose keys are numbers that were cast to pointers. */
static inline int compare_numbers(const void *first, const void *second)
{
	return ORDER(first, second);
}

/* Ends the guard if an allocation has failed. The runtime then starts a new guard. */
static inline void *require(void *memory)
{
	if (memory == NULL)
		_exit(EX_OSERR);
	return memory;
}

static inline int64_t nanos_of(struct timespec time)
{
	return time.tv_sec * SECOND_NANOS + time.tv_nsec;
}

static inline int64_t clock_nanos(clockid_t clock)
{
	struct timespec now;

	clock_gettime(clock, &now);
	return nanos_of(now);
}

#endif
