#define _GNU_SOURCE
#include "starter.h"

#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "signals.h"

/* ApptainerProcesses.java knows this name. */
#define NAME "fulcrum-starter"

/* A new program has none of the agent's memory, so its user may examine it. */
void starter_replace(pid_t program, pid_t server, const int *descriptors, int count)
{
	char pids[2][16];

	for (int fd = 0; fd < count; fd++)
		if (dup2(descriptors[fd], fd) < 0)
			close(fd);
	syscall(SYS_close_range, (unsigned)count, ~0U, 0U);
	snprintf(pids[0], sizeof(pids[0]), "%d", (int)program);
	snprintf(pids[1], sizeof(pids[1]), "%d", (int)server);
	execve("/proc/self/exe", (char *[]){NAME, "starter", pids[0], pids[1], NULL}, (char *[]){NULL});
	starter_run(program, server);
}

void starter_run(pid_t program, pid_t server)
{
	siginfo_t info;
	sigset_t all;
	int status = 0;

	prctl(PR_SET_NAME, NAME);
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	while (waitpid(program, &status, WNOHANG | __WALL) == 0) {
		int number = sigwaitinfo(&all, &info);

		/* Like Apptainer, this keeps SIGURG, and the signals that a terminal also sends to the program. */
		if (number > 0 && number != SIGCHLD && number != SIGURG && info.si_code != SI_KERNEL)
			kill(program, number);
		if (number == SIGTSTP)
			raise(SIGSTOP);
	}
	if (server != 0 && kill(server, SIGKILL) == 0)
		waitpid(server, NULL, 0);
	end_like(status);
}
