/* Measures time in seconds. MPI_Wtime(3) may read a counter of the processor, which has another value after a move. */
#ifndef CLOCK_H
#define CLOCK_H

#include <time.h>

static inline double now_seconds(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (double)now.tv_sec + (double)now.tv_nsec * 1e-9;
}

#endif
