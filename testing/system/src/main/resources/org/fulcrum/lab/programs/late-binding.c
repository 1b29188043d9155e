/*
 * Prints its pid, and waits for SIGUSR1. Then calls a function for the first time, so that the dynamic linker saves the
 * registers on the stack. Prints the sum of the numbers in its stack frame. With an argument, it has a small signal stack.
 */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define COUNT 400

int main(int argc, char **argv)
{
	static char small_stack[2560];
	volatile long numbers[COUNT];
	long sum = 0;
	sigset_t go;
	int number;

	if (argc > 1 && sigaltstack(&(stack_t){.ss_sp = small_stack, .ss_size = sizeof small_stack}, NULL) != 0)
		perror(argv[1]);
	for (int i = 0; i < COUNT; i++)
		numbers[i] = i + 1;
	sigemptyset(&go);
	sigaddset(&go, SIGUSR1);
	sigprocmask(SIG_BLOCK, &go, NULL);
	printf("%d\n", getpid());
	fflush(stdout);
	sigwait(&go, &number);
	srand(1);
	for (int i = 0; i < COUNT; i++)
		sum += numbers[i];
	printf("%ld\n", sum);
	return 0;
}
