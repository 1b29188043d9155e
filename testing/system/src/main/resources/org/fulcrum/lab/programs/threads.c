/*
 * Uses threads with mutexes, condition variables, timed waits, and timers for the process and for single threads. Also
 * starts and ends many threads. The output does not depend on the speed: all printed sums are made of events that must
 * happen exactly once.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define ITEMS 100000
#define ROOM 16
#define WORKERS 3
#define SHORT_LIVES 400
#define TIMED_WAITS 750
#define TIMER_SHOTS 150
#define INTERRUPTED_READS 120
#define READS_PER_TIMER 40
#define TIMER_CALLS 50

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t filled = PTHREAD_COND_INITIALIZER;
static pthread_cond_t emptied = PTHREAD_COND_INITIALIZER;
static long ring[ROOM];
static int in_ring, next_in, next_out, finished;
static long consumed, consumed_sum, lives, early;
static atomic_long alarms, shots, calls;
static atomic_int wrong_value, wrong_thread;
static __thread int is_interrupted_reader;

static void die(const char *what, int error)
{
	fprintf(stderr, "%s: error %d\n", what, error);
	exit(1);
}

static void check(int error, const char *what)
{
	if (error != 0)
		die(what, error);
}

static void must(int succeeded, const char *what)
{
	check(succeeded ? 0 : errno, what);
}

static void *consume(void *unused)
{
	(void)unused;
	pthread_mutex_lock(&lock);
	for (;;) {
		while (in_ring == 0 && !finished)
			pthread_cond_wait(&filled, &lock);
		if (in_ring == 0)
			break;
		consumed_sum += ring[next_out];
		next_out = (next_out + 1) % ROOM;
		in_ring--;
		consumed++;
		pthread_cond_signal(&emptied);
	}
	pthread_mutex_unlock(&lock);
	return NULL;
}

static void *produce(void *unused)
{
	(void)unused;
	for (long i = 1; i <= ITEMS; i++) {
		pthread_mutex_lock(&lock);
		while (in_ring == ROOM)
			pthread_cond_wait(&emptied, &lock);
		ring[next_in] = i;
		next_in = (next_in + 1) % ROOM;
		in_ring++;
		pthread_cond_signal(&filled);
		pthread_mutex_unlock(&lock);
	}
	return NULL;
}

/* Each wait must end with ETIMEDOUT, and not too early. */
static void *wait_for_timeouts(void *result)
{
	pthread_mutex_t own = PTHREAD_MUTEX_INITIALIZER;
	pthread_cond_t never;
	pthread_condattr_t monotonic;
	long *early = result;

	pthread_condattr_init(&monotonic);
	pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC);
	pthread_cond_init(&never, &monotonic);
	pthread_mutex_lock(&own);
	for (int i = 0; i < TIMED_WAITS; i++) {
		struct timespec until, now;
		int error;

		clock_gettime(CLOCK_MONOTONIC, &until);
		until.tv_nsec += 5000000;
		if (until.tv_nsec >= 1000000000) {
			until.tv_nsec -= 1000000000;
			until.tv_sec++;
		}
		do
			error = pthread_cond_timedwait(&never, &own, &until);
		while (error == 0);
		if (error != ETIMEDOUT)
			die("timed wait", error);
		clock_gettime(CLOCK_MONOTONIC, &now);
		if (now.tv_sec < until.tv_sec || (now.tv_sec == until.tv_sec && now.tv_nsec < until.tv_nsec))
			++*early;
	}
	pthread_mutex_unlock(&own);
	return NULL;
}

static void on_reader_timer(int signal, siginfo_t *info, void *context)
{
	(void)signal;
	(void)context;
	wrong_value |= info->si_code != SI_TIMER || info->si_value.sival_ptr != &ring;
	wrong_thread |= !is_interrupted_reader;
}

/*
 * Reads from a pipe without data. Each read is ended by a timer that signals only this thread. A new timer is created
 * after every 40 reads.
 */
static void *read_until_interrupted(void *unused)
{
	struct itimerspec often = {{0, 15000000}, {0, 15000000}}, now;
	struct sigaction action = {.sa_sigaction = on_reader_timer, .sa_flags = SA_SIGINFO};
	struct sigevent event = {.sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGRTMIN + 4};
	timer_t timer;
	int ends[2];
	char byte;

	(void)unused;
	is_interrupted_reader = 1;
	event.sigev_value.sival_ptr = &ring;
	event._sigev_un._tid = gettid();
	sigaction(SIGRTMIN + 4, &action, NULL);
	must(pipe(ends) == 0, "pipe");
	for (int i = 0; i < INTERRUPTED_READS; i++) {
		if (i % READS_PER_TIMER == 0) {
			must(timer_create(CLOCK_MONOTONIC, &event, &timer) == 0, "timer_create for a thread");
			must(timer_settime(timer, 0, &often, NULL) == 0, "timer_settime for a thread");
		}
		if (read(ends[0], &byte, 1) >= 0 || errno != EINTR)
			die("a read that a timer should end", errno);
		must(timer_gettime(timer, &now) == 0, "timer_gettime for a thread");
		if (now.it_interval.tv_nsec != often.it_interval.tv_nsec)
			die("the interval of a timer", (int)now.it_interval.tv_nsec);
		if (i % READS_PER_TIMER == READS_PER_TIMER - 1)
			must(timer_delete(timer) == 0, "timer_delete for a thread");
	}
	return NULL;
}

static void on_call(union sigval value)
{
	wrong_value |= value.sival_int != 4712;
	calls++;
}

static void start_calls(timer_t *timer)
{
	struct itimerspec often = {{0, 20000000}, {0, 20000000}};
	struct sigevent event = {.sigev_notify = SIGEV_THREAD, .sigev_notify_function = on_call};

	event.sigev_value.sival_int = 4712;
	must(timer_create(CLOCK_MONOTONIC, &event, timer) == 0, "timer_create for a function");
	must(timer_settime(*timer, 0, &often, NULL) == 0, "timer_settime for a function");
}

static void *short_life(void *number)
{
	volatile long x = (long)number;

	for (int i = 0; i < 200000; i++)
		x = x * 1103515245 + 12345;
	return (void *)((x & 0xffff) + gettid() * 0L);
}

static void on_alarm(int signal)
{
	(void)signal;
	alarms++;
}

static void on_shot(int signal, siginfo_t *info, void *context)
{
	(void)signal;
	(void)context;
	if (info->si_code == SI_TIMER && info->si_value.sival_int != 4711)
		wrong_value = 1;
	shots++;
}

static void start_timers(timer_t *timer)
{
	struct sigaction action = {.sa_flags = SA_RESTART};
	struct itimerval every = {{0, 10000}, {0, 10000}};
	struct itimerspec often = {{0, 10000000}, {0, 10000000}};
	struct sigevent event = {.sigev_notify = SIGEV_SIGNAL};

	action.sa_handler = on_alarm;
	sigaction(SIGALRM, &action, NULL);
	action.sa_flags |= SA_SIGINFO;
	action.sa_sigaction = on_shot;
	sigaction(SIGRTMIN + 3, &action, NULL);
	must(setitimer(ITIMER_REAL, &every, NULL) == 0, "setitimer");
	event.sigev_signo = SIGRTMIN + 3;
	event.sigev_value.sival_int = 4711;
	must(timer_create(CLOCK_MONOTONIC, &event, timer) == 0, "timer_create");
	must(timer_settime(*timer, 0, &often, NULL) == 0, "timer_settime");
}

static long many_short_lives(void)
{
	long sum = 0;

	for (long i = 0; i < SHORT_LIVES; i += 2) {
		pthread_t a, b;
		void *ra, *rb;

		check(pthread_create(&a, NULL, short_life, (void *)i), "pthread_create");
		check(pthread_create(&b, NULL, short_life, (void *)(i + 1)), "pthread_create");
		check(pthread_join(a, &ra), "pthread_join");
		check(pthread_join(b, &rb), "pthread_join");
		sum += (long)ra + (long)rb;
		usleep(2000);
	}
	return sum;
}

/* Ends the process while its first thread waits in a call. */
static void *finish(void *unused)
{
	(void)unused;
	while (getchar() != EOF)
		; /* wait until the moves are done */
	printf("consumed %ld, sum %ld, short lives %ld, early waits %ld, wrong values %d, wrong threads %d\n", consumed,
	       consumed_sum, lives, early, wrong_value, wrong_thread);
	exit(0);
}

int main(void)
{
	pthread_t consumers[WORKERS], producer, waiter, reader, finisher;
	struct itimerval none = {{0, 0}, {0, 0}};
	timer_t timer, caller;
	int never[2];
	char byte;

	start_timers(&timer);
	start_calls(&caller);
	check(pthread_create(&reader, NULL, read_until_interrupted, NULL), "pthread_create");
	check(pthread_create(&waiter, NULL, wait_for_timeouts, &early), "pthread_create");
	for (int i = 0; i < WORKERS; i++)
		check(pthread_create(&consumers[i], NULL, consume, NULL), "pthread_create");
	check(pthread_create(&producer, NULL, produce, NULL), "pthread_create");
	lives = many_short_lives();
	check(pthread_join(producer, NULL), "pthread_join");
	pthread_mutex_lock(&lock);
	finished = 1;
	pthread_cond_broadcast(&filled);
	pthread_mutex_unlock(&lock);
	for (int i = 0; i < WORKERS; i++)
		check(pthread_join(consumers[i], NULL), "pthread_join");
	check(pthread_join(waiter, NULL), "pthread_join");
	check(pthread_join(reader, NULL), "pthread_join");
	while (shots < TIMER_SHOTS || alarms < 100 || calls < TIMER_CALLS)
		usleep(1000);
	setitimer(ITIMER_REAL, &none, NULL);
	timer_delete(timer);
	timer_delete(caller);
	must(pipe(never) == 0, "pipe");
	check(pthread_create(&finisher, NULL, finish, NULL), "pthread_create");
	must(read(never[0], &byte, 1) >= 0, "a read that never ends");
	return 1;
}
