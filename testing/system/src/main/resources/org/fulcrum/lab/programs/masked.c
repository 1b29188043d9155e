/*
 * Begins waits that admit a blocked signal, at about the moment when a timer sends this signal. Each wait must end with
 * the signal. Starts at the end of its input.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define WAITS 40
#define TIMER_MICROSECONDS 2000
#define STEP_MICROSECONDS 100

/* The host checks each thread for a signal. Many threads make the moment longer in which a wait can begin unnoticed. */
#define IDLE_THREADS 50

/* For 50 ms after a signal, the host checks each new call anyway. */
#define PAUSE_MICROSECONDS 70000

static void handle(int number)
{
	(void)number;
}

static void *idle(void *unused)
{
	pause();
	return unused;
}

int main(void)
{
	const struct itimerval timer = {{0, 0}, {0, TIMER_MICROSECONDS}};
	const struct timespec timeout = {20, 0};
	sigset_t blocked, none;
	pthread_t thread;
	int count;

	signal(SIGALRM, handle);
	sigemptyset(&none);
	sigemptyset(&blocked);
	sigaddset(&blocked, SIGALRM);
	sigprocmask(SIG_BLOCK, &blocked, NULL);
	for (int i = 0; i < IDLE_THREADS; i++)
		if (pthread_create(&thread, NULL, idle, NULL) != 0)
			return 1;
	printf("%d\n", getpid());
	fflush(stdout);
	while (getchar() != EOF)
		;
	for (count = 0; count < WAITS; count++) {
		time_t began;

		usleep(PAUSE_MICROSECONDS);
		setitimer(ITIMER_REAL, &timer, NULL);
		usleep(TIMER_MICROSECONDS + count % 20 * STEP_MICROSECONDS);
		began = time(NULL);
		if (ppoll(NULL, 0, &timeout, &none) != -1 || errno != EINTR || time(NULL) - began >= timeout.tv_sec - 1)
			break;
	}
	printf("%d waits ended with the signal\n", count);
	return 0;
}
