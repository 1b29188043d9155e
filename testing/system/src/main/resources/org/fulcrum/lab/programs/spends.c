/*
 * Uses processor time, and checks that no clock of this time ever goes back.
 *
 *   spends limit     uses time up to a limit, in three parts. After each part, the program creates a file. It then
 *                    waits for another file, which the test creates after a move
 *   spends threads   uses time in several threads until its input ends
 */
#define _GNU_SOURCE
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/times.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define LIMIT 4
#define CLOCKS 8
#define THREADS 2
#define MIN_ROUNDS 400

static const char *const names[CLOCKS] = {"process", "thread", "process by its pid", "thread by its tid", "getrusage", "getrusage of the thread", "times", "user time"};
static _Thread_local double last[CLOCKS];
static atomic_int steps_back, input_ended;
static volatile sig_atomic_t reached;

static double clock_of(clockid_t id)
{
	struct timespec t = {-1, 0};

	clock_gettime(id, &t);
	return (double)t.tv_sec + (double)t.tv_nsec * 1e-9;
}

static double seconds(struct timeval t)
{
	return (double)t.tv_sec + (double)t.tv_usec * 1e-6;
}

static void check_clocks(void)
{
	double now[CLOCKS];
	struct rusage process, thread;
	struct tms ticks;
	clockid_t by_pid, by_tid;

	clock_getcpuclockid(getpid(), &by_pid);
	pthread_getcpuclockid(pthread_self(), &by_tid);
	getrusage(RUSAGE_SELF, &process);
	getrusage(RUSAGE_THREAD, &thread);
	times(&ticks);
	now[0] = clock_of(CLOCK_PROCESS_CPUTIME_ID);
	now[1] = clock_of(CLOCK_THREAD_CPUTIME_ID);
	now[2] = clock_of(by_pid);
	now[3] = clock_of(by_tid);
	now[4] = seconds(process.ru_utime) + seconds(process.ru_stime);
	now[5] = seconds(thread.ru_utime) + seconds(thread.ru_stime);
	now[6] = (double)(ticks.tms_utime + ticks.tms_stime) / (double)sysconf(_SC_CLK_TCK);
	now[7] = seconds(process.ru_utime);
	for (int i = 0; i < CLOCKS; i++) {
		if (now[i] < last[i]) {
			printf("%s went back from %.6f to %.6f\n", names[i], last[i], now[i]);
			steps_back++;
		}
		last[i] = now[i];
	}
}

static void use_processor(double until)
{
	while (!reached && clock_of(CLOCK_PROCESS_CPUTIME_ID) < until) {
		for (volatile int i = 0; i < 5000000; i++)
			;
		check_clocks();
	}
}

static void await_move(const char *used_file, const char *moved_file)
{
	fclose(fopen(used_file, "w"));
	while (access(moved_file, F_OK) != 0) {
		check_clocks();
		usleep(10000);
	}
	check_clocks();
}

static void on_limit(int signal)
{
	reached = signal;
}

/* A child begins with no time, although it inherits the memory of its parent. */
static void check_child(void)
{
	int status = 1;

	if (fork() == 0) {
		struct rusage usage;

		getrusage(RUSAGE_SELF, &usage);
		_exit(clock_of(CLOCK_PROCESS_CPUTIME_ID) > 0.5 || seconds(usage.ru_utime) > 0.5);
	}
	if (wait(&status) < 0 || status != 0)
		puts("the child has the time of its parent");
}

static void spend_to_limit(void)
{
	struct rlimit limit = {LIMIT, LIMIT + 20}, now;
	double at;

	signal(SIGXCPU, on_limit);
	setrlimit(RLIMIT_CPU, &limit);
	use_processor(0.5);
	await_move("used-1", "moved-1");
	use_processor(3.5);
	await_move("used-2", "moved-2");
	use_processor(LIMIT + 10);
	at = clock_of(CLOCK_PROCESS_CPUTIME_ID);
	getrlimit(RLIMIT_CPU, &now);
	if (now.rlim_max != limit.rlim_max || !reached || at < LIMIT - 0.05 || at > LIMIT + 2)
		printf("the limit of %d s was reached after %.3f s\n", LIMIT, at);
	check_child();
}

/* Spends much of its time in the calls that read the clocks, so that moves often stop it there. */
static void *spend(void *unused)
{
	for (int round = 0; round < MIN_ROUNDS || !input_ended; round++) {
		for (volatile int i = 0; i < 500000; i++)
			;
		for (int i = 0; i < 5; i++)
			check_clocks();
		usleep(2000);
	}
	return unused;
}

static void spend_in_threads(void)
{
	pthread_t threads[THREADS];

	for (int i = 0; i < THREADS; i++)
		if (pthread_create(&threads[i], NULL, spend, NULL) != 0)
			_exit(1);
	while (getchar() != EOF)
		;
	input_ended = 1;
	for (int i = 0; i < THREADS; i++)
		pthread_join(threads[i], NULL);
}

int main(int count, char **arguments)
{
	if (count == 2 && strcmp(arguments[1], "limit") == 0)
		spend_to_limit();
	else
		spend_in_threads();
	printf("%d went back\n", steps_back);
	return 0;
}
