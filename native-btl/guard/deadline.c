/* The keeper's part of a lease. The end of a keeper ends its job. */
#define _GNU_SOURCE
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sysexits.h>
#include <time.h>
#include <unistd.h>

#include "guard.h"

/* A new deadline is never nearer than this, unless the lease is lost. */
enum { MAX_SLEEP_MICROS = 500000, POLL_MICROS = 1000 };

static const volatile struct guard_state *state;

/* The first process of a PID namespace ignores SIGKILL from its own timer, so it must end itself. */
static void check_deadline(int unused)
{
	long long deadline = state->deadline_nanos, micros;
	struct timespec now;

	(void)unused;
	clock_gettime(CLOCK_BOOTTIME, &now);
	micros = deadline == 0 ? MAX_SLEEP_MICROS : deadline / 1000 - (now.tv_sec * 1000000LL + now.tv_nsec / 1000);
	if (micros <= 0)
		_exit(EX_UNAVAILABLE);
	setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {0, micros < MAX_SLEEP_MICROS ? micros : MAX_SLEEP_MICROS}}, NULL);
}

void guard_follow_deadline(int state_file)
{
	sigset_t alarm;

	state = mmap(NULL, sizeof(*state), PROT_READ, MAP_SHARED, state_file, 0);
	if (state == MAP_FAILED)
		_exit(EX_OSERR);
	sigaction(SIGALRM, &(struct sigaction){.sa_handler = check_deadline, .sa_flags = SA_RESTART}, NULL);
	sigemptyset(&alarm);
	sigaddset(&alarm, SIGALRM);
	sigprocmask(SIG_UNBLOCK, &alarm, NULL);
	check_deadline(SIGALRM);
}

void guard_await_end(void)
{
	while (state != NULL && state->deadline_nanos != 0)
		usleep(POLL_MICROS);
}
