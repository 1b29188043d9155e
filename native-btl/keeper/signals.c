#define _GNU_SOURCE
#include "signals.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

static sigset_t only(int number)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, number);
	return set;
}

bool take_pending(int number)
{
	sigset_t set = only(number);

	return sigtimedwait(&set, NULL, &(struct timespec){0}) == number;
}

void act_by_default(int number)
{
	sigset_t set = only(number);

	signal(number, SIG_DFL);
	raise(number);
	sigprocmask(SIG_UNBLOCK, &set, NULL);
	sigprocmask(SIG_BLOCK, &set, NULL);
}

int wait_status(const siginfo_t *end)
{
	if (end->si_code == CLD_EXITED)
		return W_EXITCODE(end->si_status, 0);
	return end->si_status | (end->si_code == CLD_DUMPED ? WCOREFLAG : 0);
}

void end_like(int status)
{
	prctl(PR_SET_DUMPABLE, 0);
	if (WIFSIGNALED(status))
		act_by_default(WTERMSIG(status));
	_exit(WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status));
}
