/*
 * fulcrum-keeper: the processes that Fulcrum adds to a job with a new home (docs/engineers/job-moves.md).
 *
 *   fulcrum-keeper agent PID FD   executes system calls for the runtime PID, over that runtime's socket FD
 *   fulcrum-keeper stub JOB MASK  stands in for a job at its first home (stub.c)
 *   fulcrum-keeper starter PROGRAM SERVER   replaces the starter of an Apptainer container (starter.c)
 *
 * The runtime builds a job from agents: they become the keeper, the processes, the pumps (pump.c) and the guard
 * (../guard). An agent ends when its socket closes. So an unfinished job disappears with the runtime.
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/keyctl.h>
#include <linux/sched.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include "../guard/guard.h"
#include "pump.h"
#include "signals.h"
#include "starter.h"
#include "stub.h"

/* These numbers are also in Agent.java. */
enum { CHANNEL = 0, DATA_BYTES = 64 << 10 };
enum { ORDER_ADDRESS = -1, ORDER_FORK = -2, ORDER_KEEP = -3, ORDER_PUMP = -4, ORDER_HOLD = -5, ORDER_EXECUTE = -6 };
enum { ORDER_FILTER = -7, ORDER_GUARD = -8, ORDER_STARTER = -9 };
enum { MAX_ARGUMENTS = 63 };

/* A request. The answer has the same size, with the result in place of the number. */
static struct message {
	long number;
	long arguments[6];
	char data[DATA_BYTES];
} message;

static void keep_only(int fd)
{
	if (dup2(fd, CHANNEL) < 0 || syscall(SYS_close_range, CHANNEL + 1U, ~0U, 0U) != 0)
		_exit(EX_OSERR);
}

/* Creates an agent. Returns its pidfd in the parent, and 0 in the child. */
static long fork_agent(uint64_t flags, pid_t pid, int exit_signal, int channel)
{
	int pidfd = -1;
	struct clone_args args = {.flags = flags | CLONE_PIDFD,
				  .pidfd = (uintptr_t)&pidfd,
				  .exit_signal = (uint64_t)exit_signal,
				  .set_tid = pid == 0 ? 0 : (uintptr_t)&pid,
				  .set_tid_size = pid != 0};
	long child = syscall(SYS_clone3, &args, sizeof(args));

	if (child == 0)
		keep_only(channel);
	return child > 0 ? pidfd : child;
}

/* Reaps children until there are none. Stores the status of the job's first process before that process disappears. */
static __attribute__((noreturn)) void keep(pid_t first, int status_file, int guard_state)
{
	siginfo_t end;

	close(CHANNEL);
	if (guard_state >= 0)
		guard_follow_deadline(guard_state);
	while (waitid(P_ALL, 0, &end, WEXITED | WNOWAIT | __WALL) == 0) {
		/* The file's offset is shared. If it is not 0, a later process has got the same pid. */
		if (end.si_pid == first && lseek(status_file, 0, SEEK_CUR) == 0) {
			guard_await_end();
			dprintf(status_file, "%d\n", wait_status(&end));
			fsync(status_file);
		}
		waitpid(end.si_pid, NULL, __WALL);
	}
	_exit(EXIT_SUCCESS);
}

/* Keeps the namespaces and the descriptors of this process until SIGKILL. */
static __attribute__((noreturn)) void hold(void)
{
	close(CHANNEL);
	prctl(PR_SET_NAME, "fulcrum-network");
	for (;;)
		pause();
}

/* Each word ends with a zero byte. */
static __attribute__((noreturn)) void execute(char *words, long count)
{
	char *arguments[MAX_ARGUMENTS + 1] = {NULL};
	int nothing = open("/dev/null", O_RDWR);
	sigset_t none;

	for (long i = 0; i < count && i < MAX_ARGUMENTS; i++, words += strlen(words) + 1)
		arguments[i] = words;
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
		dup2(nothing, fd);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	if (arguments[0] != NULL)
		execv(arguments[0], arguments);
	_exit(EX_OSERR);
}

static void serve(void)
{
	const long *a = message.arguments;
	ssize_t bytes;

	while ((bytes = read(CHANNEL, &message, sizeof(message))) >= (ssize_t)offsetof(struct message, data)) {
		long number = message.number, result = 0;

		if (number == ORDER_ADDRESS)
			result = (long)message.data;
		else if (number == ORDER_FORK)
			result = fork_agent((uint64_t)a[0], (pid_t)a[1], (int)a[2], (int)a[3]);
		else if (number == ORDER_FILTER)
			result = guard_install_filter();
		else if (number >= 0)
			result = syscall(number, a[0], a[1], a[2], a[3], a[4], a[5]);
		if (number == ORDER_FORK && result == 0)
			continue;
		message.number = result == -1 ? -errno : result;
		if (write(CHANNEL, &message, (size_t)bytes) != bytes)
			return;
		if (number == ORDER_KEEP)
			keep((pid_t)a[0], (int)a[1], (int)a[2]);
		if (number == ORDER_GUARD)
			guard_run((char *)a[0], a[1]);
		if (number == ORDER_STARTER)
			starter_replace((pid_t)a[0], (pid_t)a[1], (const int *)a[2], (int)a[3]);
		if (number == ORDER_HOLD)
			hold();
		if (number == ORDER_EXECUTE)
			execute((char *)a[0], a[1]);
		if (number == ORDER_PUMP)
			pump_run((struct pump){a[0] != 0, a[1], (pid_t)a[2], (const char *)a[3]});
	}
}

int main(int argc, char **argv)
{
	sigset_t blocked;
	int channel;

	if (argc == 4 && strcmp(argv[1], "stub") == 0)
		stub_run(strtoull(argv[3], NULL, 16));
	if (argc == 4 && strcmp(argv[1], "starter") == 0)
		starter_run(atoi(argv[2]), atoi(argv[3]));
	if (argc != 4 || strcmp(argv[1], "agent") != 0)
		errx(EX_USAGE, "only the daemon uses this program; use `fulcrum migrate --job`");
	setsid();
	syscall(SYS_keyctl, KEYCTL_JOIN_SESSION_KEYRING, NULL); /* leaves the runtime's keys, if the kernel has keys */
	/* A blocked SIGCHLD would stay pending in an agent that becomes a process of the job. */
	sigfillset(&blocked);
	sigdelset(&blocked, SIGCHLD);
	sigprocmask(SIG_SETMASK, &blocked, NULL);
	signal(SIGCHLD, SIG_DFL);
	channel = (int)syscall(SYS_pidfd_getfd, syscall(SYS_pidfd_open, atoi(argv[2]), 0), atoi(argv[3]), 0);
	if (channel < 0 || chdir("/") != 0)
		err(EX_OSERR, "cannot take over the daemon's socket");
	dprintf(STDOUT_FILENO, "%d\n", (int)getpid());
	keep_only(channel);
	serve();
	return EXIT_SUCCESS;
}
