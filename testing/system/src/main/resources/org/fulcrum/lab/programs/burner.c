/*
 * Uses a processor until its standard input is closed. Each lap of multiplications must lead back to the number with
 * which the lap began. At the end, the program prints whether this was true for all laps, no matter on which nodes they
 * ran.
 */
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#define LAP (1u << 24)
#define MASK ((1u << 26) - 1)

int main(void)
{
	struct pollfd in = {.fd = 0, .events = POLLIN};
	uint32_t number = 1;
	unsigned laps = 0, correct_laps = 0;

	do {
		uint32_t first = number;

		/* The order of 5 modulo 2^26 is 2^24, so a lap leads back to its first number. */
		for (uint32_t i = 0; i < LAP; i++)
			number *= 5;
		correct_laps += (number & MASK) == (first & MASK);
		laps++;
	} while (poll(&in, 1, 0) == 0);
	printf("%s\n", laps == correct_laps ? "well" : "wrong");
	return laps == correct_laps ? EXIT_SUCCESS : EXIT_FAILURE;
}
