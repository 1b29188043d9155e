/*
 * Counts how often timers expire while their signals are blocked. One signal reports all expirations since the previous
 * signal. So no expiration may be lost, no matter how busy the program is and where it runs.
 */
#define _GNU_SOURCE
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#define TIMERS 3
#define PERIOD_NANOSECONDS 10000000L
#define ROUNDS 10
#define BUSY_MILLISECONDS 200

/* Signals can be delayed when the program counts them. After a network failure, the delay can be long. */
#define MAX_MISSING 40
#define MAX_LATE_ROUNDS 150

static const char *const names[TIMERS] = {"a standard signal", "a real-time signal", "a signal with a handler"};
static long counted[TIMERS];

static double now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (double)t.tv_sec + (double)t.tv_nsec * 1e-9;
}

static void handle(int signal, siginfo_t *info, void *context)
{
	(void)signal;
	(void)context;
	counted[2] += 1 + info->si_overrun;
}

/* Returns how many expirations of a timer were not reported since the start. */
static double missing(int timer, double began)
{
	return (now() - began) * 1e9 / PERIOD_NANOSECONDS - counted[timer];
}

static int are_late(double began)
{
	for (int i = 0; i < TIMERS; i++)
		if (missing(i, began) > MAX_MISSING)
			return 1;
	return 0;
}

static void start(int signal)
{
	struct itimerspec period = {{0, PERIOD_NANOSECONDS}, {0, PERIOD_NANOSECONDS}};
	struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = signal};
	timer_t timer;

	if (timer_create(CLOCK_MONOTONIC, &event, &timer) != 0 || timer_settime(timer, 0, &period, NULL) != 0) {
		perror("a timer");
		exit(1);
	}
}

static void count(const int *signals, const sigset_t *handled)
{
	static const struct timespec none = {0, 0};
	siginfo_t info;

	for (int i = 0; i < 2; i++) {
		sigset_t one;

		sigemptyset(&one);
		sigaddset(&one, signals[i]);
		while (sigtimedwait(&one, &info, &none) > 0)
			counted[i] += 1 + info.si_overrun;
	}
	sigprocmask(SIG_UNBLOCK, handled, NULL);
	sigprocmask(SIG_BLOCK, handled, NULL);
}

int main(void)
{
	const int signals[TIMERS] = {SIGUSR2, SIGRTMIN + 3, SIGALRM};
	struct sigaction action = {.sa_sigaction = handle, .sa_flags = SA_SIGINFO | SA_RESTART};
	struct pollfd input = {0, POLLIN, 0};
	sigset_t all, handled;
	double began;
	char byte;
	int wrong = 0;

	sigemptyset(&all);
	for (int i = 0; i < TIMERS; i++)
		sigaddset(&all, signals[i]);
	sigemptyset(&handled);
	sigaddset(&handled, signals[2]);
	sigprocmask(SIG_BLOCK, &all, NULL);
	sigaction(signals[2], &action, NULL);
	began = now();
	for (int i = 0; i < TIMERS; i++)
		start(signals[i]);
	for (int round = 0; round < ROUNDS || poll(&input, 1, 0) == 0 || read(0, &byte, 1) == 1; round++) {
		usleep(BUSY_MILLISECONDS * 1000);
		count(signals, &handled);
	}
	for (int round = 0; round < MAX_LATE_ROUNDS && are_late(began); round++) {
		usleep(BUSY_MILLISECONDS * 1000);
		count(signals, &handled);
	}
	for (int i = 0; i < TIMERS; i++) {
		double times = missing(i, began);

		if (times > MAX_MISSING || times < -MAX_MISSING) {
			fprintf(stderr, "of %s %.0f times are missing\n", names[i], times);
			wrong++;
		}
	}
	printf("%d wrong\n", wrong);
	return wrong != 0;
}
