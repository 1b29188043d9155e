/*
 * Tests long system calls. A write, send or receive of more data than fits into the buffers must transfer all data, no
 * matter how often the program is moved meanwhile. A wait must end with EINTR when its timer expires. The program also
 * creates threads in the same way as musl. Prints the number of errors.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define ALL_BYTES (512 << 10)
#define PIECE_BYTES (32 << 10)
#define WAYS 5
#define ROUNDS 2
#define WAITS 30
#define DETACHED_FLAG 0x400000

static char data[ALL_BYTES];
static atomic_int wrong;
static atomic_int alarm_count, detached;

struct way {
	int number, from, to;
	char arrived[ALL_BYTES];
};

static void expect(int ok, const char *what, long number)
{
	if (!ok) {
		wrong++;
		fprintf(stderr, "not so: %s (%ld)\n", what, number);
	}
}

static ssize_t send_all(struct way *w)
{
	struct iovec halves[2] = {{data, ALL_BYTES / 2}, {data + ALL_BYTES / 2, ALL_BYTES / 2}};
	struct msghdr message = {.msg_iov = halves, .msg_iovlen = 2};

	switch (w->number) {
	case 0:
		return write(w->to, data, ALL_BYTES);
	case 1:
		return writev(w->to, halves, 2);
	case 2:
		return send(w->to, data, ALL_BYTES, 0);
	default:
		return sendmsg(w->to, &message, 0);
	}
}

/*
 * Sends the data. In the last way, the sender is slow, and the receiver waits for all data in one call. In the other
 * ways, the receiver is slow.
 */
static void *run_sender(void *argument)
{
	struct way *w = argument;

	if (w->number < WAYS - 1) {
		expect(send_all(w) == ALL_BYTES, "a way sends all", w->number);
	} else {
		for (size_t at = 0; at < ALL_BYTES; at += PIECE_BYTES) {
			expect(write(w->to, data + at, PIECE_BYTES) == PIECE_BYTES, "a piece is sent", (long)at);
			usleep(20000);
		}
	}
	close(w->to);
	return NULL;
}

static void receive(struct way *w)
{
	size_t done = 0;
	ssize_t got;

	if (w->number == WAYS - 1) {
		expect(recv(w->from, w->arrived, ALL_BYTES, MSG_WAITALL) == ALL_BYTES, "all is received at once", w->number);
	} else {
		while (done < ALL_BYTES && (got = read(w->from, w->arrived + done, PIECE_BYTES)) > 0) {
			done += (size_t)got;
			usleep(20000);
		}
	}
	expect(memcmp(data, w->arrived, ALL_BYTES) == 0, "what a way brings is what was sent", w->number);
	close(w->from);
}

static void *run_way(void *number)
{
	struct way *w = malloc(sizeof *w);

	for (int round = 0; round < ROUNDS; round++) {
		pthread_t sender;
		int ends[2];

		w->number = (int)(long)number;
		if ((w->number < 2 ? pipe(ends) : socketpair(AF_UNIX, SOCK_STREAM, 0, ends)) != 0)
			exit(1);
		w->from = ends[0];
		w->to = ends[1];
		memset(w->arrived, 0, ALL_BYTES);
		if (pthread_create(&sender, NULL, run_sender, w) != 0)
			exit(1);
		receive(w);
		pthread_join(sender, NULL);
	}
	free(w);
	return NULL;
}

static double first_alarm;

static double now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (double)t.tv_sec + (double)t.tv_nsec * 1e-9;
}

static void on_alarm(int signal)
{
	(void)signal;
	if (alarm_count++ == 0)
		first_alarm = now();
}

/*
 * The timer expires again after another 10 s. A wait that ends only then has missed the first signal, which is an
 * error. It is no error if the first signal arrived before the wait had begun.
 */
static void wait_for_timers(void)
{
	struct itimerval once = {{10, 0}, {0, 60000}}, none = {{0, 0}, {0, 0}};
	int ends[2];
	char byte;

	if (pipe(ends) != 0)
		exit(1);
	for (int i = 0; i < WAITS; i++) {
		struct pollfd nothing = {ends[0], POLLIN, 0};
		ssize_t result;
		double began;

		alarm_count = 0;
		setitimer(ITIMER_REAL, &once, NULL);
		began = now();
		result = i % 3 == 0 ? pause() : i % 3 == 1 ? poll(&nothing, 1, -1) : read(ends[0], &byte, 1);
		expect(result == -1 && errno == EINTR, "a ring ends a wait", i);
		expect(alarm_count == 1 || first_alarm <= began, "the first ring ends a wait", i);
		setitimer(ITIMER_REAL, &none, NULL);
	}
}

static int ends_at_once(void *unused)
{
	(void)unused;
	detached++;
	syscall(SYS_exit, 0); /* this thread has no data of the C library */
	return 0;
}

/* Creates a thread with CLONE_DETACHED. This flag has no effect any more, but some programs still use it. */
static void make_detached(void)
{
	int flags = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM | DETACHED_FLAG;
	char *stack = malloc(65536);

	expect(clone(ends_at_once, stack + 65536, flags, NULL) > 0, "a detached thread is made", errno);
	usleep(20000);
}

int main(void)
{
	struct sigaction action = {.sa_handler = on_alarm};
	pthread_t threads[WAYS];
	sigset_t alarms;

	for (int i = 0; i < ALL_BYTES; i++)
		data[i] = (char)(i * 7 + i / 4096);
	sigaction(SIGALRM, &action, NULL);
	sigemptyset(&alarms);
	sigaddset(&alarms, SIGALRM);
	pthread_sigmask(SIG_BLOCK, &alarms, NULL);
	for (long i = 0; i < WAYS; i++)
		if (pthread_create(&threads[i], NULL, run_way, (void *)i) != 0)
			return 1;
	for (int i = 0; i < 10; i++)
		make_detached();
	pthread_sigmask(SIG_UNBLOCK, &alarms, NULL);
	wait_for_timers();
	for (int i = 0; i < WAYS; i++)
		pthread_join(threads[i], NULL);
	while (getchar() != EOF)
		; /* wait until the moves are done */
	printf("%d wrong, %d detached\n", wrong, detached);
	return wrong != 0;
}
