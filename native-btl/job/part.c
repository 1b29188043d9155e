#define _GNU_SOURCE
#include "part.h"

#include <err.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

/* The number of the pidfd in the server of the first part. */
#define FIRST_PROCESS 3

void part_enter(const char *caretaker_pid)
{
	int caretaker = (int)syscall(SYS_pidfd_open, atoi(caretaker_pid), 0);

	if (caretaker < 0 || setns(caretaker, CLONE_NEWNET | CLONE_NEWUTS | CLONE_NEWNS) != 0)
		err(EX_OSERR, "cannot enter the job network");
	close(caretaker);
}

static _Noreturn void become_server(const char *tools, const char *first_process, char *const *variables)
{
	int nothing = open("/dev/null", O_RDWR);
	sigset_t none;
	char *program;

	if (asprintf(&program, "%s/fulcrum-part", tools) < 0 || chdir("/") != 0)
		err(EX_OSERR, "cannot start the remote shell of the job");
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
		dup2(nothing, fd);
	syscall(SYS_close_range, FIRST_PROCESS + (first_process != NULL), ~0U, 0U);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	execve(program, (char *[]){"fulcrum-part", "serve", (char *)first_process, NULL}, variables);
	_exit(EX_OSERR);
}

void part_become_server(const char *tools, char *const *variables)
{
	become_server(tools, NULL, variables);
}

void part_begin_first(const char *tools)
{
	int self = (int)syscall(SYS_pidfd_open, getpid(), 0);
	char *path;
	pid_t child;

	if (self < 0 || asprintf(&path, "%s/bin:%s", tools, getenv("PATH") ?: "/usr/bin:/bin") < 0 || (child = fork()) < 0)
		err(EX_OSERR, "cannot start the remote shell of the job");
	/* The server becomes an orphan, because the job's script may wait for all its children. */
	if (child == 0 && fork() == 0) {
		setsid();
		dup2(self, FIRST_PROCESS);
		fcntl(FIRST_PROCESS, F_SETFD, 0);
		become_server(tools, "3", environ);
	}
	if (child == 0)
		_exit(EXIT_SUCCESS);
	close(self);
	waitpid(child, NULL, 0);
	setenv("PATH", path, true);
}
