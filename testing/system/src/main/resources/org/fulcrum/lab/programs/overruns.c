/*
 * Counts the expirations of a fast timer in a signal handler until its input ends. On a host, the thread is nearly
 * always about to get a signal. Prints whether expirations were lost.
 */
#define _GNU_SOURCE
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000L
#define PERIOD 200000L
#define MAX_ON_THE_WAY 12
#define MAX_DELAY (30 * SECOND)

static volatile long counted;

static long now(void)
{
	struct timespec time;

	clock_gettime(CLOCK_MONOTONIC, &time);
	return time.tv_sec * SECOND + time.tv_nsec;
}

static void count(int signal, siginfo_t *info, void *context)
{
	(void)signal;
	(void)context;
	counted += 1 + info->si_overrun;
}

int main(void)
{
	struct sigaction action = {.sa_sigaction = count, .sa_flags = SA_SIGINFO | SA_RESTART};
	long began = now() + SECOND / 10, missing;
	struct itimerspec period = {{0, PERIOD}, {began / SECOND, began % SECOND}};
	struct pollfd input = {0, POLLIN, 0};
	timer_t timer;

	if (sigaction(SIGALRM, &action, NULL) != 0 || timer_create(CLOCK_MONOTONIC, NULL, &timer) != 0
	    || timer_settime(timer, TIMER_ABSTIME, &period, NULL) != 0)
		return 1;
	while (poll(&input, 1, 0) <= 0)
		for (volatile int i = 0; i < 1000000; i++)
			;
	long end = now() + MAX_DELAY;
	do
		missing = (now() - began) / PERIOD - counted;
	while (missing > MAX_ON_THE_WAY && now() < end);
	printf("%ld expirations lost\n", missing > MAX_ON_THE_WAY ? missing : 0);
	return 0;
}
