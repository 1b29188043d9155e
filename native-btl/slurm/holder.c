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

enum { POLL_MILLIS = 500 };

static bool starts_with(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

/* The other variables of Slurm describe the job's own steps, and srun would apply them. */
static bool suits_step(const char *variable)
{
	static const char *const needed[] = {"SLURM_CONF=", "SLURM_CONF_SERVER=", "SLURM_JOB_ID=", "SLURM_WORKING_CLUSTER=",
					     "SLURM_STEPMGR="};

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

static bool is_task_of(const char *environment_file, const char *job)
{
	FILE *file = fopen(environment_file, "re");
	bool is_task = false, is_of_job = false;
	char *variable = NULL;
	size_t size_bytes = 0;

	while (file != NULL && getdelim(&variable, &size_bytes, '\0', file) > 0) {
		is_task |= starts_with(variable, "SLURM_STEP_ID=");
		is_of_job |= starts_with(variable, "FULCRUM_JOB=") && strcmp(variable + strlen("FULCRUM_JOB="), job) == 0;
	}
	free(variable);
	if (file != NULL)
		fclose(file);
	return is_task && is_of_job;
}

/* Slurm sends a signal for the job's steps to all processes in their control groups. The first part is in none of those. */
static void signal_tasks(const char *job, int number)
{
	glob_t files;

	if (glob("/proc/[0-9]*/environ", GLOB_NOSORT, NULL, &files) != 0)
		return;
	for (size_t i = 0; i < files.gl_pathc; i++)
		if (is_task_of(files.gl_pathv[i], job))
			kill(atoi(files.gl_pathv[i] + strlen("/proc/")), number);
	globfree(&files);
}

/* The signals for the end of the job also reach the batch step. */
static __attribute__((noreturn)) void hold_first_part(const sigset_t *all, const char *job)
{
	for (int number; (number = sigwaitinfo(all, NULL)) != SIGTERM;)
		if (number > 0 && number != SIGCONT)
			signal_tasks(job, number);
	exit(EXIT_SUCCESS);
}

/* Slurm kills a part when its holder ends. So after SIGTERM, the holder waits for the end of its part. */
static __attribute__((noreturn)) void hold_further_part(const sigset_t *all, const char *part)
{
	struct pollfd sources[2] = {{signalfd(-1, all, SFD_CLOEXEC), POLLIN, 0}, {-1, POLLIN, 0}};
	struct signalfd_siginfo info;
	bool is_ending = false;

	while (!is_ending || sources[1].fd >= 0) {
		if (sources[1].fd < 0)
			sources[1].fd = (int)syscall(SYS_pidfd_open, job_state_ask(part).pid, 0);
		if (poll(sources, 2, sources[1].fd < 0 ? POLL_MILLIS : -1) <= 0)
			continue;
		if (sources[0].revents != 0 && read(sources[0].fd, &info, sizeof(info)) > 0)
			is_ending |= info.ssi_signo == SIGTERM;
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
	if (position == 0)
		hold_first_part(&all, part);
	hold_further_part(&all, part);
}
