#define _GNU_SOURCE
#include "holder.h"

#include <err.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sysexits.h>
#include <unistd.h>

#include "job_state.h"
#include "warning.h"

enum { POLL_MILLIS = 500, DELAY_MILLIS = 2000 };

static bool starts_with(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

/* The other variables of Slurm describe the job's own steps, and srun would apply them. */
static bool suits_step(const char *variable)
{
	static const char *const needed[] = {"SLURM_CONF=", "SLURM_CONF_SERVER=", "SLURM_JOB_ID=", "SLURM_WORKING_CLUSTER=",
					     "SLURM_STEPMGR=", "SLURM_RESTART_COUNT="};

	for (size_t i = 0; i < sizeof(needed) / sizeof(*needed); i++)
		if (starts_with(variable, needed[i]))
			return true;
	return !starts_with(variable, "SLURM_") && !starts_with(variable, "SRUN_");
}

pid_t holder_start_all(const char *job)
{
	char own[PATH_MAX], *count = getenv("SLURM_JOB_NUM_NODES") ?: "1", *path, **next = environ;
	pid_t srun = fork();
	sigset_t none;

	if (srun != 0)
		return srun;
	setsid();
	if (realpath("/proc/self/exe", own) == NULL || asprintf(&path, "%s:/usr/bin:/usr/local/bin", getenv("PATH") ?: "/bin") < 0)
		_exit(EX_OSERR);
	for (char **variable = environ; *variable != NULL; variable++)
		if (suits_step(*variable))
			*next++ = *variable;
	*next = NULL;
	setenv("PATH", path, true);
	/* srun reports each requeue as an error. */
	for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; stream++)
		dup2(open("/dev/null", O_RDWR | O_CLOEXEC), stream);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	execlp("srun", "srun", "--nodes", count, "--ntasks", count, "--ntasks-per-node=1", "--overlap", "--whole", "--mem=0",
	       "--mpi=none", "--cpu-bind=none", "--wait=0", "--kill-on-bad-exit=0", "--input=none", "--output=none",
	       "--export=ALL", "--job-name=fulcrum-parts", own, "hold", job, NULL);
	_exit(EX_OSERR);
}

/* Returns whether a file of /proc has an item that begins with a text. */
static bool has_item(int pid, const char *name, int separator, const char *start)
{
	char path[64], *item = NULL;
	bool is_found = false;
	size_t size_bytes = 0;
	FILE *file;

	snprintf(path, sizeof(path), "/proc/%d/%s", pid, name);
	file = fopen(path, "re");
	while (file != NULL && !is_found && getdelim(&item, &size_bytes, separator, file) > 0)
		is_found = starts_with(item, start);
	free(item);
	if (file != NULL)
		fclose(file);
	return is_found;
}

/* The site's Slurm signals only its own tasks. So the holder signals the children of the job's own slurmstepd. */
static void signal_tasks(const char *job, int number)
{
	char mark[96], owner[32];
	glob_t lists;

	snprintf(mark, sizeof(mark), "FULCRUM_JOB=%.64s", job);
	snprintf(owner, sizeof(owner), "Uid:\t%u\t", (unsigned)getuid());
	if (glob("/proc/[0-9]*/task/*/children", GLOB_NOSORT, NULL, &lists) != 0)
		return;
	for (size_t i = 0; i < lists.gl_pathc; i++) {
		int parent = atoi(lists.gl_pathv[i] + strlen("/proc/"));
		bool is_step = has_item(parent, "comm", '\n', "slurmstepd") && has_item(parent, "status", '\n', owner);
		FILE *children = is_step ? fopen(lists.gl_pathv[i], "re") : NULL;

		for (int task; children != NULL && fscanf(children, "%d", &task) == 1;)
			if (has_item(task, "environ", '\0', mark))
				kill(task, number);
		if (children != NULL)
			fclose(children);
	}
	globfree(&lists);
}

/* Slurm kills a further part when its holder ends. So after SIGTERM, the holder waits for the end of that part. */
static __attribute__((noreturn)) void hold(const sigset_t *all, const char *job, const char *part)
{
	struct pollfd sources[2] = {{signalfd(-1, all, SFD_CLOEXEC), POLLIN, 0}, {-1, POLLIN, 0}};
	bool is_ending = false, owes_signal = false, is_first = strcmp(job, part) == 0;
	struct signalfd_siginfo info;

	while (!is_ending || owes_signal || sources[1].fd >= 0) {
		bool is_missing = !is_first && sources[1].fd < 0;

		if (is_missing)
			sources[1].fd = (int)syscall(SYS_pidfd_open, job_state_ask(part).pid, 0);
		/* A preemption begins with SIGTERM, and the tasks must be stored alive. */
		if (owes_signal && !job_state_delays_signal()) {
			owes_signal = false;
			signal_tasks(job, SIGTERM);
			continue;
		}
		if (poll(sources, 2, owes_signal ? DELAY_MILLIS : is_missing ? POLL_MILLIS : -1) <= 0)
			continue;
		if (sources[0].revents != 0 && read(sources[0].fd, &info, sizeof(info)) > 0 &&
		    !warning_is_repeated((int)info.ssi_signo, getenv("SLURM_RESTART_COUNT") != NULL)) {
			is_ending |= info.ssi_signo == SIGTERM;
			owes_signal |= info.ssi_signo == SIGTERM && !is_first;
			/* A requeue sends these two, while the first part may still run. */
			if (info.ssi_signo != SIGTERM && (!is_first || info.ssi_signo != SIGCONT))
				signal_tasks(job, (int)info.ssi_signo);
		}
		if (sources[1].revents != 0) {
			close(sources[1].fd);
			sources[1].fd = -1;
			poll(sources, 1, POLL_MILLIS);
		}
	}
	exit(EXIT_SUCCESS);
}

void holder_run(char **argv)
{
	int position = atoi(getenv("SLURM_NODEID") ?: "0");
	char part[80];
	sigset_t all;

	/* See Job.idOfPart. */
	snprintf(part, sizeof(part), position == 0 ? "%.64s" : "%.64sp%d", argv[2], position);
	if (strcmp(getenv(AWAITED_JOB) ?: "", part) != 0) {
		setenv(AWAITED_JOB, part, true);
		execv("/proc/self/exe", argv);
		err(EX_OSERR, "cannot hold part %s", part);
	}
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	prctl(PR_SET_NAME, "fulcrum-slurm"); /* BatchProxy.java searches this name */
	hold(&all, argv[2], part);
}
