/*
 * Turns settings of its process on and off, as the characters of its input say: '1' on, '0' off. After each character,
 * the program prints which settings have an effect. With an argument, the program keeps the rights of root.
 */
#define _GNU_SOURCE
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define PAGE 4096
#define TIMER_MICROSECONDS 2000
#define LOCKED_BYTES (1 << 20)

static volatile sig_atomic_t profiling_signals, virtual_signals;
static cpu_set_t all_processors;
static char *memory;

static void count(int number)
{
	profiling_signals += number == SIGPROF;
	virtual_signals += number == SIGVTALRM;
}

static int set(int on)
{
	const struct itimerval timer = {{0, on * TIMER_MICROSECONDS}, {0, on * TIMER_MICROSECONDS}};
	cpu_set_t one;

	CPU_ZERO(&one);
	CPU_SET(sched_getcpu(), &one);
	return setitimer(ITIMER_PROF, &timer, NULL) || setitimer(ITIMER_VIRTUAL, &timer, NULL)
	       || sched_setaffinity(0, sizeof one, on ? &one : &all_processors)
	       || (on ? mlock(memory, PAGE) || mlockall(MCL_FUTURE) : munlockall());
}

static char *map_page(void)
{
	return mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
}

/* The kernel refuses to drop a locked page. */
static int is_locked(char *page)
{
	return madvise(page, PAGE, MADV_DONTNEED) != 0;
}

static void report(void)
{
	char *page = map_page();
	cpu_set_t processors;

	profiling_signals = virtual_signals = 0;
	for (clock_t end = clock() + CLOCKS_PER_SEC / 5; clock() < end;)
		for (volatile int i = 0; i < 5000000; i++)
			;
	sched_getaffinity(0, sizeof processors, &processors);
	printf("profiling %d, virtual %d, locked %d, future %d, processors %d\n", profiling_signals > 1, virtual_signals > 1,
	       is_locked(memory), is_locked(page), CPU_COUNT(&processors));
	fflush(stdout);
	munmap(page, PAGE);
}

int main(int argc, char **argv)
{
	const struct rlimit limit = {LOCKED_BYTES, LOCKED_BYTES};
	int command;

	(void)argv;
	memory = map_page();
	signal(SIGPROF, count);
	signal(SIGVTALRM, count);
	/* A user with a small limit can lock memory on every host, even if its runtime may not raise limits. */
	if (argc == 1 && (setrlimit(RLIMIT_MEMLOCK, &limit) || setuid(65534)))
		return 1;
	if (sched_getaffinity(0, sizeof all_processors, &all_processors))
		return 1;
	printf("%d\n", getpid());
	fflush(stdout);
	while ((command = getchar()) != EOF) {
		if ((command == '0' || command == '1') && set(command - '0') != 0)
			return 1;
		report();
	}
	return 0;
}
