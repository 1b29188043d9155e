#define _GNU_SOURCE
#include "stand_in.h"

#include <err.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include "../self/conversation.h"
#include "caller_node.h"
#include "relay.h"
#include "relay_process.h"
#include "streams.h"

#define SOCKET_POLL_SECONDS 2

static const char *job_name;
static int relay_socket;
static _Atomic bool stop_requested;

static void *forward_signals(void *unused)
{
	sigset_t all;

	sigfillset(&all);
	sigdelset(&all, SIGCHLD);
	for (;;) {
		siginfo_t info;
		int number = sigwaitinfo(&all, &info);

		if (number == SIGTSTP || number == SIGTTIN || number == SIGTTOU || number == SIGCONT)
			stop_requested = number != SIGCONT;
		if (number > 0)
			send(relay_socket, &info, sizeof(info), MSG_NOSIGNAL);
	}
	return unused;
}

/* Reports the job to the local node for `fulcrum ps`, and again to each restarted runtime, which has a new socket. */
static void *keep_job_announced(void *unused)
{
	struct timespec known = {0};
	struct stat socket;

	for (;; sleep(SOCKET_POLL_SECONDS))
		if (stat(conversation_socket_path(), &socket) == 0 &&
		    memcmp(&known, &socket.st_ctim, sizeof(known)) != 0 &&
		    node_announce(job_name))
			known = socket.st_ctim;
	return unused;
}

/* Ends this process with a status of wait(2). */
static _Noreturn void exit_as(int status)
{
	sigset_t fatal;

	if (WIFEXITED(status))
		exit(WEXITSTATUS(status));
	prctl(PR_SET_DUMPABLE, 0); /* a core file of this process would replace that of the job */
	signal(WTERMSIG(status), SIG_DFL);
	sigemptyset(&fatal);
	sigaddset(&fatal, WTERMSIG(status));
	pthread_sigmask(SIG_UNBLOCK, &fatal, NULL);
	raise(WTERMSIG(status));
	exit(128 + WTERMSIG(status));
}

/* The relay stops too, because it would otherwise read the terminal. */
static void stop_with(pid_t relay)
{
	kill(relay, SIGSTOP);
	raise(SIGSTOP);
	kill(relay, SIGCONT);
}

void stand_in(const struct job_start *start, const char *name)
{
	struct job_report report;
	int ends[2];
	pid_t relay;

	job_name = name;
	for (int fd = 0; fd < STREAMS; fd++)
		if (start->modes[fd] == STREAM_CLOSED)
			streams_close(fd);
	if (socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends) != 0 || (relay = fork()) < 0)
		err(EX_OSERR, "cannot start the relay of job %s", name);
	close(ends[relay != 0]);
	if (relay == 0)
		run_relay_process(start, name, ends[1]);
	relay_socket = ends[0];
	channel_close();
	start_thread(forward_signals, NULL);
	start_thread(keep_job_announced, NULL);
	for (int fd = 0; fd < STREAMS; fd++)
		streams_close(fd);
	do {
		if (read(relay_socket, &report, sizeof(report)) != sizeof(report))
			report = (struct job_report){.status = W_EXITCODE(EX_UNAVAILABLE, 0)};
		if (WIFSTOPPED(report.status) && stop_requested)
			stop_with(relay);
	} while (WIFSTOPPED(report.status));
	if (!report.output_continues) {
		kill(relay, SIGKILL);
		waitpid(relay, NULL, 0);
	}
	exit_as(report.status);
}
