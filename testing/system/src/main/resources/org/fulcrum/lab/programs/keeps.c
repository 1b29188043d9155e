/*
 * Checks that the settings of a program are the same on all nodes: the scheduling of its threads, memory barriers, its
 * memory size in /proc/self, and disabled huge pages. Also checks that no wait ends too early. Repeats the checks
 * for 3 s and until its input ends, and then prints the number of errors.
 */
#define _GNU_SOURCE
#include <linux/membarrier.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define THREADS 3
#define SLACK 70000
#define MEGABYTES 8
#define WAIT_MILLISECONDS 150
#define MIN_ROUNDS 60

static atomic_int ended;
static atomic_int scheduling, barriers, memory, early_waits;

static double now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (double)t.tv_sec + (double)t.tv_nsec * 1e-9;
}

static void check_wait(int way)
{
	static const struct timespec time = {0, WAIT_MILLISECONDS * 1000000L};
	struct epoll_event event;
	int set = epoll_create1(0);
	double began = now();

	if (way == 0)
		nanosleep(&time, NULL);
	else if (way == 1)
		poll(NULL, 0, WAIT_MILLISECONDS);
	else
		epoll_wait(set, &event, 1, WAIT_MILLISECONDS);
	early_waits += now() - began < WAIT_MILLISECONDS * 0.001 - 0.02;
	close(set);
}

static void *thread(void *number)
{
	int thread_index = (int)(long)number;
	struct sched_param none = {0};

	if (sched_setscheduler(0, SCHED_BATCH, &none) != 0 || setpriority(PRIO_PROCESS, 0, thread_index + 1) != 0 ||
	    prctl(PR_SET_TIMERSLACK, SLACK + thread_index) != 0)
		exit(1);
	while (!ended) {
		scheduling += sched_getscheduler(0) != SCHED_BATCH || getpriority(PRIO_PROCESS, 0) != thread_index + 1 ||
			      prctl(PR_GET_TIMERSLACK) != SLACK + thread_index;
		barriers += syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0, 0) != 0;
		check_wait(thread_index);
	}
	return NULL;
}

/* Returns the number of resident pages, from /proc/self/statm. */
static long resident(void)
{
	FILE *file = fopen("/proc/self/statm", "r");
	long pages = 0;

	if (file == NULL || fscanf(file, "%*s %ld", &pages) != 1)
		return 0;
	fclose(file);
	return pages;
}

int main(void)
{
	int rounds = 0;
	struct pollfd input = {0, POLLIN, 0};
	pthread_t threads[THREADS];
	char *buffer = malloc(MEGABYTES << 20);
	char byte;

	if (buffer == NULL || prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0) != 0
	    || syscall(SYS_membarrier, MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED, 0, 0) != 0)
		return 1;
	memset(buffer, 1, MEGABYTES << 20);
	for (long i = 0; i < THREADS; i++)
		if (pthread_create(&threads[i], NULL, thread, (void *)i) != 0)
			return 1;
	do {
		memory += resident() * sysconf(_SC_PAGESIZE) < MEGABYTES << 20;
		memory += prctl(PR_GET_THP_DISABLE, 0, 0, 0, 0) != 1;
		usleep(50000);
	} while (++rounds < MIN_ROUNDS || poll(&input, 1, 0) == 0 || read(0, &byte, 1) == 1);
	ended = 1;
	for (int i = 0; i < THREADS; i++)
		pthread_join(threads[i], NULL);
	printf("wrong: %d scheduling, %d barriers, %d memory, %d waits\n", scheduling, barriers, memory, early_waits);
	return scheduling + barriers + memory + early_waits != 0;
}
