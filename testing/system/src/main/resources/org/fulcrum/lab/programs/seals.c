/*
 * Seals read-only and writable memory (mseal(2)), and checks that the seals and the contents are the same on all nodes.
 * Repeats the checks for 3 s and until its input ends, and then prints the number of errors. On a kernel without seals,
 * only the contents are checked.
 */
#define _GNU_SOURCE
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#define BYTES (16 << 12)
#define LAST (BYTES / sizeof(int) - 1)
#define MIN_ROUNDS 60
#define NR_MSEAL 462 /* since Linux 6.10 */

static int has_seals;

static int *sealed_memory(int protection)
{
	int *memory = mmap(NULL, BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	if (memory == MAP_FAILED)
		exit(1);
	memory[LAST] = 2;
	if (mprotect(memory, BYTES, protection) != 0)
		exit(1);
	has_seals = syscall(NR_MSEAL, memory, BYTES, 0) == 0;
	return memory;
}

int main(void)
{
	int *constant = sealed_memory(PROT_READ), *variable = sealed_memory(PROT_READ | PROT_WRITE);
	int rounds = 0, contents = 0, seals = 0;
	struct pollfd input = {0, POLLIN, 0};
	char byte;

	do {
		contents += constant[LAST] != 2 || variable[LAST] != 2 || variable[0]++ != rounds;
		seals += has_seals && mprotect(constant, BYTES, PROT_READ) == 0;
		seals += has_seals && mprotect(variable, BYTES, PROT_READ | PROT_WRITE) == 0;
		usleep(50000);
	} while (++rounds < MIN_ROUNDS || poll(&input, 1, 0) == 0 || read(0, &byte, 1) == 1);
	printf("wrong: %d contents, %d seals\n", contents, seals);
	return contents + seals != 0;
}
