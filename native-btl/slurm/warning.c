#define _GNU_SOURCE
#include "warning.h"

#include <signal.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#include "job_state.h"

/* Slurm sends the two signals in separate requests, so either may come first. */
enum { PAIR_MILLIS = 1000, POLL_MILLIS = 20 };

static long now_millis(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static bool awaits_sigcont(void)
{
	sigset_t pending;

	for (int waited = 0; waited < PAIR_MILLIS; waited += POLL_MILLIS) {
		if (sigpending(&pending) == 0 && sigismember(&pending, SIGCONT) == 1)
			return true;
		usleep(POLL_MILLIS * 1000);
	}
	return false;
}

bool warning_is_repeated(int number, bool may_repeat)
{
	/* When the last SIGCONT and the last other signal were read; 0 for never. */
	static long read_millis[2];
	static bool is_warned;
	bool is_sigcont = number == SIGCONT, is_pair, is_repeated;

	if (is_warned || number == SIGCHLD || number == SIGTSTP) /* SIGTSTP and SIGCONT are a suspend and its end */
		return false;
	read_millis[is_sigcont] = now_millis();
	is_pair = read_millis[!is_sigcont] != 0 && read_millis[is_sigcont] - read_millis[!is_sigcont] <= PAIR_MILLIS;
	is_repeated = !is_sigcont && may_repeat && job_state_was_warned() && (is_pair || awaits_sigcont());
	is_warned = is_pair || is_repeated;
	if (is_warned)
		memfd_create("fulcrum-warned", MFD_CLOEXEC); /* BatchProxy.java searches this name */
	return is_repeated;
}
