/* Small functions that several parts of the guard need. Thread-safe. */
#ifndef FULCRUM_SUPPORT_H
#define FULCRUM_SUPPORT_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>
#include <sysexits.h>
#include <time.h>
#include <unistd.h>

#define MILLI_NANOS 1000000LL
#define SECOND_NANOS 1000000000LL

/* Returns the directory of an absolute path, with its last slash, on the stack. */
#define DIRECTORY_OF(path) strndupa(path, (size_t)(strrchr(path, '/') - (path) + 1))

/* Compares two numbers for tsearch(3). */
#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

/* Orders a tree whose keys are numbers that were cast to pointers. */
static inline int compare_numbers(const void *first, const void *second)
{
	return ORDER(first, second);
}

/* Orders an array of uint64_t. */
static inline int compare_uint64(const void *first, const void *second)
{
	return ORDER(*(const uint64_t *)first, *(const uint64_t *)second);
}

static inline bool is_at_or_below(const char *path, const char *top)
{
	return strncmp(path, top, strlen(top)) == 0 && (path[strlen(top)] == '/' || path[strlen(top)] == '\0');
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

static inline int64_t now_millis(void)
{
	return clock_nanos(CLOCK_MONOTONIC) / MILLI_NANOS;
}

/* Ends the guard after a failure. */
static inline pthread_t start_thread(void *(*run)(void *argument), void *argument)
{
	pthread_t thread;

	if (pthread_create(&thread, NULL, run, argument) != 0)
		_exit(EX_OSERR);
	return thread;
}

#endif
