/*
 * Receives numbered real-time signals from its child process until the input ends. Blocks them repeatedly, so that some
 * signals are pending. At the end, prints how many signals arrived in the wrong order, and how many are missing.
 */
#define _GNU_SOURCE
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static const struct timespec every = {0, 300000}, blocked = {0, 3000000};
static volatile int last, wrong;

static void count(int signal, siginfo_t *info, void *context)
{
	(void)signal;
	(void)context;
	wrong += info->si_value.sival_int != last + 1;
	last = info->si_value.sival_int;
}

/* Sends signals until the parent closes the pipe. Returns their number. */
static int number(pid_t parent, int pipe)
{
	struct pollfd end = {.fd = pipe};
	union sigval value = {.sival_int = 1};

	while (ppoll(&end, 1, &every, NULL) == 0)
		value.sival_int += sigqueue(parent, SIGRTMIN, value) == 0;
	return value.sival_int - 1;
}

int main(void)
{
	struct sigaction action = {.sa_sigaction = count, .sa_flags = SA_RESTART | SA_SIGINFO};
	struct pollfd input = {.fd = 0, .events = POLLIN};
	int end[2], total[2], sent = 0;
	pid_t parent = getpid();
	sigset_t numbers;

	sigemptyset(&numbers);
	sigaddset(&numbers, SIGRTMIN);
	if (sigaction(SIGRTMIN, &action, NULL) != 0 || pipe(end) != 0 || pipe(total) != 0)
		return 1;
	if (fork() == 0) {
		close(end[1]);
		sent = number(parent, end[0]);
		return write(total[1], &sent, sizeof sent) != sizeof sent;
	}
	while (poll(&input, 1, 0) <= 0) {
		sigprocmask(SIG_BLOCK, &numbers, NULL);
		nanosleep(&blocked, NULL);
		sigprocmask(SIG_UNBLOCK, &numbers, NULL);
	}
	close(end[1]);
	wait(NULL);
	if (read(total[0], &sent, sizeof sent) != sizeof sent)
		return 1;
	printf("%d wrong, %d missing\n", wrong, sent - last);
	return 0;
}
