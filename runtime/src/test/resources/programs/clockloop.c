/* Reads the clock in a loop while a fast timer sends signals, until its input ends. */
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/time.h>
#include <time.h>

#define PERIOD_MICROSECONDS 100

static void handle(int number)
{
	(void)number;
}

int main(void)
{
	const struct itimerval timer = {{0, PERIOD_MICROSECONDS}, {0, PERIOD_MICROSECONDS}};
	struct pollfd input = {.fd = 0};
	struct timespec time;

	signal(SIGALRM, handle);
	if (setitimer(ITIMER_REAL, &timer, NULL) != 0)
		return 1;
	puts("ready");
	fflush(stdout);
	while (poll(&input, 1, 0) <= 0)
		for (int i = 0; i < 100000; i++)
			clock_gettime(CLOCK_MONOTONIC, &time);
	return 0;
}
