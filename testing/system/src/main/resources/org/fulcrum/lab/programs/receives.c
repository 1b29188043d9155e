/*
 * Waits twice in recv(2), on a socket with a timeout. During the first wait, the program is moved. During the second
 * wait, on the last node, a signal arrives. Prints whether each wait took the right time.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define SECONDS 5

static double now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (double)t.tv_sec + (double)t.tv_nsec * 1e-9;
}

static void handler(int signal)
{
	(void)signal;
}

static void receive(int socket, int error, double min_seconds, double max_seconds)
{
	char byte;
	double began = now(), took;
	ssize_t got = recv(socket, &byte, 1, 0);
	int why = errno;

	took = now() - began;
	if (got == -1 && why == error && took > min_seconds && took < max_seconds)
		puts("right");
	else
		printf("%zd, errno %d after %.3f s\n", got, why, took);
}

int main(void)
{
	static const struct timeval timeout = {SECONDS, 0};
	static const struct itimerval soon = {{0, 0}, {0, 500000}};
	struct sigaction restarting = {.sa_handler = handler, .sa_flags = SA_RESTART};
	int pair[2];

	if (socketpair(AF_UNIX, SOCK_STREAM, 0, pair) != 0
	    || setsockopt(pair[0], SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout) != 0)
		return 1;
	fclose(fopen("waits", "w"));
	receive(pair[0], EAGAIN, SECONDS - 0.05, SECONDS + 1.9);
	sigaction(SIGALRM, &restarting, NULL);
	setitimer(ITIMER_REAL, &soon, NULL);
	receive(pair[0], EINTR, 0.4, SECONDS - 1);
	return 0;
}
