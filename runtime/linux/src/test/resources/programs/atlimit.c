/*
 * A program that may not map more memory than it already has. It counts its signals and returns each byte of its input.
 * At the end, it prints the number of signals.
 */
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/resource.h>
#include <unistd.h>

static atomic_long came;

static void count(int signal)
{
	(void)signal;
	came++;
}

int main(void)
{
	struct sigaction action = {.sa_handler = count, .sa_flags = SA_RESTART};
	struct rlimit none = {0, 0};
	char byte;

	if (sigaction(SIGRTMIN, &action, NULL) != 0)
		return 1;
	puts("ready");
	fflush(stdout);
	if (setrlimit(RLIMIT_AS, &none) != 0)
		return 1;
	while (read(0, &byte, 1) == 1)
		if (write(1, &byte, 1) != 1)
			return 1;
	printf("%ld signals\n", came);
	return 0;
}
