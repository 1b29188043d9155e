/*
 * Writes its pages one after the other at a given rate, and measures the longest time in which it did not run. The
 * program prints "ready". For each line of input, it then prints this time in milliseconds and its computing steps per
 * second, both since the previous line. It ends with its input.
 *
 * usage: writer MEBIBYTES MEGABYTES_PER_SECOND [threads=N] [processes=N] [computes] [huge] [shared]
 *
 *   threads    number of threads; all but the first one only sleep
 *   processes  number of processes, which divide the memory and the rate among them
 *   computes   computes between the writes instead of sleeping
 *   huge       asks for transparent huge pages
 *   shared     the memory is one mapping that all processes share
 */
#define _GNU_SOURCE
#include <err.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

enum { PAGE = 4096, SLEEP_MICROSECONDS = 300, WORK_PER_STEP = 20000, MAX_PAGES_PER_STEP = 256 };

#define POLL_SECONDS 0.1

/* What one process has measured. */
struct figures {
	volatile double longest_gap;
	volatile int is_ready;
};

static char **options;

static long option(const char *name, long absent)
{
	for (char **word = options; *word != NULL; word++)
		if (strncmp(*word, name, strlen(name)) == 0)
			return strchr(*word, '=') ? atol(strchr(*word, '=') + 1) : 1;
	return absent;
}

static double now(void)
{
	struct timespec time;

	clock_gettime(CLOCK_MONOTONIC, &time);
	return (double)time.tv_sec + (double)time.tv_nsec / 1e9;
}

static void *map(size_t bytes, int flags)
{
	void *memory = mmap(NULL, bytes, PROT_READ | PROT_WRITE, flags | MAP_ANONYMOUS, -1, 0);

	if (memory == MAP_FAILED)
		err(1, "mmap");
	return memory;
}

static void *sleep_forever(void *unused)
{
	for (;;)
		sleep(1000);
	return unused;
}

static void compute(void)
{
	static volatile uint64_t state = 1;

	for (int i = 0; i < WORK_PER_STEP; i++)
		state = state * 6364136223846793005ULL + 1;
}

/* Answers a line of input, if there is one. */
static void report(struct figures *all, long processes, long *steps, double *since)
{
	struct pollfd input = {STDIN_FILENO, POLLIN, 0};
	char line[64];
	double longest = 0;

	if (poll(&input, 1, 0) <= 0)
		return;
	if (read(STDIN_FILENO, line, sizeof line) <= 0)
		exit(0);
	for (long i = 0; i < processes; i++) {
		longest = all[i].longest_gap > longest ? all[i].longest_gap : longest;
		all[i].longest_gap = 0;
	}
	dprintf(STDOUT_FILENO, "%f %f\n", longest * 1e3, (double)*steps / (now() - *since));
	*steps = 0;
	*since = now();
}

int main(int argc, char **argv)
{
	if (argc < 3)
		errx(2, "usage: writer MEBIBYTES MEGABYTES_PER_SECOND [OPTION]...");
	options = argv + 3;
	long processes = option("processes", 1), self = 0, computes = option("computes", 0), steps = 0;
	size_t pages = (strtoul(argv[1], NULL, 10) << 8) / (size_t)processes + 1, next = 0;
	double pages_per_second = atof(argv[2]) * 1e6 / PAGE / (double)processes, due = 0;
	struct figures *all = map(sizeof *all * (size_t)processes, processes > 1 ? MAP_SHARED : MAP_PRIVATE);
	char *shared = option("shared", 0) ? map(pages * PAGE * (size_t)processes, MAP_SHARED) : NULL;
	pthread_t thread;

	for (long i = 1; i < processes && self == 0; i++)
		self = fork() == 0 ? i : 0;
	if (self != 0)
		prctl(PR_SET_PDEATHSIG, SIGKILL);
	volatile char *memory = shared ? shared + (size_t)self * pages * PAGE : map(pages * PAGE, MAP_PRIVATE);
	if (option("huge", 0))
		madvise((char *)memory, pages * PAGE, MADV_HUGEPAGE);
	for (size_t page = 0; page < pages; page++)
		memory[page * PAGE] = 1;
	for (long i = option("threads", 1); i > 1; i--)
		if (pthread_create(&thread, NULL, sleep_forever, NULL) != 0)
			errx(1, "cannot create a thread");
	all[self].is_ready = 1;
	for (long i = 0; self == 0 && i < processes; i++)
		while (!all[i].is_ready)
			usleep(SLEEP_MICROSECONDS);
	if (self == 0)
		dprintf(STDOUT_FILENO, "ready\n");

	for (double last = now(), since = last, polled = last;; steps++) {
		double time = now();

		if (time - last > all[self].longest_gap)
			all[self].longest_gap = time - last;
		due += (time - last) * pages_per_second;
		due = due < MAX_PAGES_PER_STEP ? due : MAX_PAGES_PER_STEP; /* does not make up for a pause */
		for (last = time; due >= 1; due--, next = (next + 1) % pages)
			memory[next * PAGE]++;
		if (computes)
			compute();
		else
			usleep(SLEEP_MICROSECONDS);
		if (self == 0 && time - polled > POLL_SECONDS) {
			report(all, processes, &steps, &since);
			polled = time;
		}
	}
}
