#define _GNU_SOURCE
#include "stub.h"

#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include "signals.h"

enum { RUNTIME = 0 };

/* Stub.java reads this layout. */
struct report {
	int32_t signal, to_group, sender_pid, sender_uid;
};

/*
 * Starts a child that reports whether it has got a signal too. Such a signal was sent to the process group, whose
 * newest process gets it first. Returns the socket to the child.
 */
static int start_group_member(void)
{
	int ends[2], number;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends) != 0)
		return -1;
	if (fork() != 0) {
		close(ends[1]);
		return ends[0];
	}
	close(ends[0]);
	close(RUNTIME);
	while (recv(ends[1], &number, sizeof(number), 0) > 0) {
		number = take_pending(number);
		send(ends[1], &number, sizeof(number), MSG_NOSIGNAL);
	}
	_exit(0);
}

static void report_signal(const struct signalfd_siginfo *info, int group_member)
{
	struct report report = {(int)info->ssi_signo, 0, (int)info->ssi_pid, (int)info->ssi_uid};
	bool is_of_timer = info->ssi_code == SI_TIMER || (report.signal == SIGALRM && info->ssi_code == SI_KERNEL);

	if (report.signal == SIGCHLD || is_of_timer)
		return;
	if (send(group_member, &report.signal, sizeof(report.signal), MSG_NOSIGNAL) > 0)
		recv(group_member, &report.to_group, sizeof(report.to_group), 0);
	send(RUNTIME, &report, sizeof(report), MSG_NOSIGNAL | MSG_DONTWAIT);
	if (report.signal == SIGTSTP)
		act_by_default(SIGTSTP);
}

void stub_run(uint64_t moved_signals)
{
	struct pollfd sources[2] = {{.fd = RUNTIME, .events = POLLIN}, {.events = POLLIN}};
	struct signalfd_siginfo info;
	int group_member, status;
	sigset_t all;

	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	prctl(PR_SET_NAME, "fulcrum-stub");
	for (int timer = ITIMER_REAL; timer <= ITIMER_PROF; timer++)
		setitimer(timer, &(struct itimerval){0}, NULL);
	for (int number = 1; number < NSIG; number++)
		while ((moved_signals >> (number - 1) & 1) != 0 && take_pending(number))
			;
	group_member = start_group_member();
	sources[1].fd = signalfd(-1, &all, SFD_NONBLOCK);
	for (;;) {
		while (waitpid(-1, NULL, WNOHANG | __WALL) > 0)
			;
		poll(sources, 2, -1);
		if (read(sources[1].fd, &info, sizeof(info)) > 0)
			report_signal(&info, group_member);
		if (sources[0].revents != 0)
			end_like(read(RUNTIME, &status, sizeof(status)) > 0 ? status : W_EXITCODE(EX_UNAVAILABLE, 0));
	}
}
