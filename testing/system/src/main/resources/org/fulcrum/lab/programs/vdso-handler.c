/*
 * Reads the clock all the time, while a timer interrupts it. Must be linked statically. The handler takes commands from
 * the input: "w" waits for the next command in a handler that has interrupted the vdso, "x" calls exec(2) there, and the
 * end of the input ends the program. With an argument, each handler also computes for about half of the timer's period.
 */
#define _GNU_SOURCE
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/time.h>
#include <time.h>
#include <ucontext.h>
#include <unistd.h>
#include <x86intrin.h>

extern char __executable_start, etext;
static volatile sig_atomic_t done, computes;

/* At most 1 ms on a processor of 2 GHz or more. */
#define HANDLER_CYCLES 2000000

static void tick(int signal, siginfo_t *info, void *context)
{
	char *at = (char *)((ucontext_t *)context)->uc_mcontext.gregs[REG_RIP], command;
	unsigned long long start = __rdtsc();

	(void)signal, (void)info;
	if (done || (at >= &__executable_start && at < &etext))
		return;
	while (computes && __rdtsc() - start < HANDLER_CYCLES)
		;
	if (poll(&(struct pollfd){0, POLLIN, 0}, 1, 0) <= 0)
		return;
	while (read(0, &command, 1) > 0) {
		if (command == 'x')
			execl("/bin/echo", "echo", "replaced", NULL);
		if (write(1, "in handler\n", 11) < 0)
			_exit(1);
	}
	done = 1;
}

int main(int argc, char **argv)
{
	struct timespec now;
	long period_micros = argc > 1 ? 1500 : 20000;

	(void)argv;
	computes = argc > 1;
	printf("%d\n", getpid());
	fflush(stdout);
	sigaction(SIGALRM, &(struct sigaction){.sa_sigaction = tick, .sa_flags = SA_SIGINFO | SA_RESTART}, NULL);
	setitimer(ITIMER_REAL, &(struct itimerval){{0, period_micros}, {0, period_micros}}, NULL);
	while (!done)
		clock_gettime(CLOCK_MONOTONIC, &now);
	puts("returned");
	return 0;
}
