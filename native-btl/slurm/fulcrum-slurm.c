/*
 * fulcrum-slurm: the part of Fulcrum that Slurm starts (docs/administrators/slurm.md).
 *
 *   fulcrum-slurm                               as Prolog: waits until guests have made room for the job
 *   fulcrum-slurm leaving                       in an Epilog: succeeds while a job of the user is leaving this node
 *   fulcrum-slurm hold JOB                      as a task of the proxy's step: the holder of a part (holder.h)
 *   fulcrum-slurm INTERPRETER SCRIPT [ARGS...]  the proxy of a batch script (proxy.h)
 *   bash -c CODE PATH INTERPRETER SCRIPT...     the same, through the link that the script's first line finds
 */
#define _GNU_SOURCE
#include <err.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../self/conversation.h"
#include "holder.h"
#include "leaving.h"
#include "proxy.h"

/* The node itself waits 10 s for its guests. */
enum { PROLOG_TIMEOUT_SECONDS = 12, EXIT_USAGE = 2, EXIT_CANNOT_EXECUTE = 126 };

static void succeed(int unused)
{
	(void)unused;
	_exit(EXIT_SUCCESS);
}

/* Always succeeds, because Slurm drains a node whose Prolog fails. */
static int make_room(void)
{
	static const char request[] = "{\"verb\":\"slurm-prolog\"}\n";
	struct conversation node;
	char answer[1024];

	signal(SIGALRM, succeed);
	alarm(PROLOG_TIMEOUT_SECONDS);
	if (conversation_open(&node, answer, sizeof(answer), PROLOG_TIMEOUT_SECONDS * 1000L) &&
	    conversation_send(&node, request, strlen(request)))
		conversation_receive(&node);
	return EXIT_SUCCESS;
}

/*
 * sbatch passes on the variables of the job that has called it. With them, the node would count this job as a part of
 * that one. The node reads the variables of the last execve(2).
 */
static void drop_marks_of_submitter(char **argv)
{
	if (getenv("FULCRUM_JOB") != NULL && atoi(getenv("SLURM_TASK_PID") ?: "0") == getpid()) {
		unsetenv("FULCRUM_JOB");
		unsetenv("FULCRUM_HOME_NODE");
		execv("/proc/self/exe", argv);
	}
}

/* The first line of a script changes PATH to find this program; see job_submit.lua. */
static __attribute__((noreturn)) void leave_first_line(char **words)
{
	if (*words[0] == '\0')
		unsetenv("PATH");
	else
		setenv("PATH", words[0], true);
	words[0] = "fulcrum-slurm";
	execv("/proc/self/exe", words);
	execv(words[1], words + 1);
	err(EXIT_CANNOT_EXECUTE, "cannot start %s", words[1]);
}

int main(int argc, char **argv)
{
	unsetenv("FULCRUM_FALLBACK");
	if (argc >= 6 && strcmp(argv[1], "-c") == 0)
		leave_first_line(argv + 3);
	if (argc == 1 && getenv("SLURM_JOB_ID") != NULL)
		return make_room();
	if (argc == 2 && strcmp(argv[1], "leaving") == 0)
		return leaving_guards_epilog() ? EXIT_SUCCESS : EXIT_FAILURE;
	if (argc == 3 && strcmp(argv[1], "hold") == 0)
		holder_run(argv);
	if (argc >= 3 && argv[1][0] == '/') {
		drop_marks_of_submitter(argv);
		proxy_run(argv);
	}
	fputs("usage: fulcrum-slurm leaving\n"
	      "Succeeds while Fulcrum moves a job of the user away from this node. Use this in Slurm's Epilog.\n"
	      "Slurm also starts this program as its Prolog, and in front of batch scripts; see docs/administrators/slurm.md.\n",
	      stderr);
	return EXIT_USAGE;
}
