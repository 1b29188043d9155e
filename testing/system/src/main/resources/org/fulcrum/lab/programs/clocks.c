/*
 * Checks that the monotonic clocks never go back, and that the raw clock keeps its distance from CLOCK_MONOTONIC. Reads
 * the clocks for 3 s and until its input ends, and then prints the number of errors.
 */
#define _GNU_SOURCE
#include <poll.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000L
#define MAX_RAW_STEP (SECOND / 50)
#define READS_PER_ROUND 1000

static long read_clock(clockid_t clock)
{
	struct timespec time;

	clock_gettime(clock, &time);
	return time.tv_sec * SECOND + time.tv_nsec;
}

int main(void)
{
	long boot = read_clock(CLOCK_BOOTTIME), before = read_clock(CLOCK_MONOTONIC), end = before + 3 * SECOND;
	long raw = read_clock(CLOCK_MONOTONIC_RAW), after = read_clock(CLOCK_MONOTONIC);
	int back = 0, jumps = 0;
	struct pollfd input = {0, POLLIN, 0};
	char byte;

	do {
		for (int i = 0; i < READS_PER_ROUND; i++) {
			long next_boot = read_clock(CLOCK_BOOTTIME), next_before = read_clock(CLOCK_MONOTONIC);
			long next_raw = read_clock(CLOCK_MONOTONIC_RAW), next_after = read_clock(CLOCK_MONOTONIC);

			back += next_boot < boot || next_raw < raw || next_before < after || next_after < next_before;
			/* NTP changes the distance by at most 0.05 % of the time that has passed. */
			long tolerance = MAX_RAW_STEP + (next_after - before) / 1000;
			jumps += next_raw - raw > next_after - before + tolerance;
			jumps += next_raw - raw < next_before - after - tolerance;
			boot = next_boot, before = next_before, raw = next_raw, after = next_after;
		}
		usleep(1000);
	} while (after < end || poll(&input, 1, 0) == 0 || read(0, &byte, 1) == 1);
	printf("wrong: %d steps back, %d jumps of the raw clock\n", back, jumps);
	return back + jumps != 0;
}
