#define _GNU_SOURCE
#include "proxy.h"

#include <err.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <time.h>
#include <unistd.h>

#include "../keeper/signals.h"
#include "holder.h"
#include "job_state.h"
#include "leaving.h"
#include "output.h"
#include "script.h"
#include "ticket.h"
#include "warning.h"
#include "witness.h"

/* The proxy passes the cause of its wait through execve(2): "start", "restart" or "move". */
#define ARRIVAL "FULCRUM_ARRIVAL"

enum { LAUNCHER_WORDS = 6, POLL_MILLIS = 250, ARRIVAL_TIMEOUT_SECONDS = 1800 };
enum { EXIT_CANNOT_EXECUTE = 126, EXIT_SIGNAL_BASE = 128 };

/* The words of fulcrum-run, followed by those of the interpreter. */
static char **command;
static sigset_t original_mask;

/* Signals that have arrived before the script, for its process and for its group. */
static sigset_t waiting[2];

/* Splits the first line as the kernel does: into a path and at most one argument. */
static void prepare_command(char *interpreter, char **words)
{
	char *argument = interpreter + strcspn(interpreter, " \t"), **next;
	size_t count = 0;

	while (words[count] != NULL)
		count++;
	command = calloc(LAUNCHER_WORDS + count + 3, sizeof(*command));
	if (command == NULL)
		err(EX_OSERR, "cannot start %s", words[0]);
	next = mempcpy(command, (char *[]){"fulcrum-run", "--if-possible", "--batch", "--native", "--home=here", "--", interpreter},
		       (LAUNCHER_WORDS + 1) * sizeof(*command));
	if (*argument != '\0') {
		*argument++ = '\0';
		*next++ = argument + strspn(argument, " \t");
	}
	memcpy(next, words, count * sizeof(*command));
}

static __attribute__((noreturn)) void start_unmanaged(void)
{
	execv(command[LAUNCHER_WORDS], command + LAUNCHER_WORDS);
	err(EXIT_CANNOT_EXECUTE, "cannot start %s", command[LAUNCHER_WORDS]);
}

/* Returns the fulcrum-run beside this program. */
static const char *launcher(void)
{
	char own[PATH_MAX], *path;

	return realpath("/proc/self/exe", own) != NULL && asprintf(&path, "%.*s/fulcrum-run", (int)(strrchr(own, '/') - own), own) > 0
		? path : "/usr/bin/fulcrum-run";
}

static void start_script(void)
{
	sigprocmask(SIG_SETMASK, &original_mask, NULL);
	execv(launcher(), command);
	start_unmanaged();
}

/* Returns the pid of the script, or -1 if the job must run without its network. */
static pid_t start_in_network(const char *id)
{
	pid_t srun = holder_start_all(id), script = script_start(id, launcher(), command);

	if (script < 0 && srun > 0 && kill(srun, SIGTERM) == 0)
		waitpid(srun, NULL, 0);
	return script;
}

static void read_groups(pid_t pid, char *text, size_t size_bytes)
{
	char path[64];
	ssize_t length;
	int file;

	snprintf(path, sizeof(path), "/proc/%d/cgroup", (int)pid);
	file = open(path, O_RDONLY | O_CLOEXEC);
	length = read(file, text, size_bytes - 1);
	text[length > 0 ? length : 0] = '\0';
	close(file);
}

/* Returns whether the script is in the control group that Fulcrum gives a job between two allocations. */
static bool is_leaving(pid_t script)
{
	char groups[4096];

	read_groups(script, groups, sizeof(groups));
	return strstr(groups, ":/fulcrum-slurm-") != NULL;
}

static void deliver(pid_t script, int number, bool to_group)
{
	pid_t group = to_group ? getpgid(script) : 0;

	kill(group > 1 ? -group : script, number);
}

/* A requeue sends SIGTERM, which must not reach the script. After scancel, the runtime ends a script that is leaving. */
static void pass_on_signal(int signals, pid_t script)
{
	struct signalfd_siginfo info;

	if (read(signals, &info, sizeof(info)) <= 0 || info.ssi_signo == SIGCHLD)
		return;
	int number = (int)info.ssi_signo;
	bool to_group = witness_has_signal(number);

	if (warning_is_repeated(number, getenv(AWAITED_JOB) != NULL && (script == 0 || !is_leaving(script))))
		return;
	/* The question to the node can take long, and the script may begin to leave meanwhile. */
	if (number == SIGTERM && (script == 0 || is_leaving(script) || ticket_job_is_aborted() || is_leaving(script))) {
		if (script == 0)
			ticket_report_timeout();
		end_like(W_EXITCODE(0, SIGTERM));
	}
	if (script == 0)
		sigaddset(&waiting[to_group], number);
	else if (number != SIGCONT || !is_leaving(script))
		deliver(script, number, to_group);
}

/* Passes on signals until the script has ended. */
static void follow(int signals, pid_t script)
{
	struct pollfd sources[2] = {{signals, POLLIN, 0}, {(int)syscall(SYS_pidfd_open, script, 0), POLLIN, 0}};

	for (int number = 1; number < NSIG; number++)
		for (int to_group = 0; to_group < 2; to_group++)
			if (sigismember(&waiting[to_group], number) == 1)
				deliver(script, number, to_group);
	memset(waiting, 0, sizeof(waiting));
	while (sources[1].fd >= 0 && sources[1].revents == 0)
		if (poll(sources, 2, -1) > 0 && sources[0].revents != 0)
			pass_on_signal(signals, script);
	close(sources[1].fd);
}

static time_t now_seconds(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec;
}

static void report_arrival(void)
{
	const char *node = getenv("SLURMD_NODENAME") ?: "this node", *cause = getenv(ARRIVAL) ?: "move";

	if (strcmp(cause, "restart") == 0)
		fprintf(stderr, "fulcrum: the job has continued on %s from its last checkpoint\n", node);
	else if (strcmp(cause, "move") == 0)
		fprintf(stderr, "fulcrum: the job has continued on %s; Slurm's line about its requeue is no error\n", node);
}

/* Returns whether a status is the end of the job. Fulcrum itself kills a job that has left, or that will restart. */
static bool is_final(int status)
{
	bool is_killed = WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;

	return status >= 0 && !(is_killed && (leaving_has_begun() || ticket_may_be_protected()));
}

/* Stands in for a script that has started in an earlier allocation. The node reports its status, unless it is down. */
static __attribute__((noreturn)) void follow_moved_job(int signals, const char *id)
{
	time_t last_news = now_seconds(), last_answer = last_news;
	/* A job that is only rebuilt below its guard has kept its allocation, and so its holders. */
	bool has_arrived = false, has_holders = strcmp(getenv(ARRIVAL) ?: "", "start") == 0;
	int status = -1;

	output_remember();
	for (;;) {
		struct job_state state = job_state_ask(id);

		if (state.has_network && !has_holders)
			has_holders = holder_start_all(id) > 0;
		if (state.pid > 0 || state.has_ended)
			output_reopen();
		/* Not before the arrival, because a stored job resumes only if its output is unchanged. */
		if (!has_arrived && (state.pid > 0 || state.has_ended)) {
			has_arrived = true;
			report_arrival();
		}
		if (state.has_ended && state.exit_status >= 0)
			exit(state.exit_status);
		if (state.has_ended)
			errx(EX_UNAVAILABLE, "job %s has ended, and its status is lost", id);
		if (!state.has_answered && is_final(status))
			exit(WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_SIGNAL_BASE + WTERMSIG(status));
		if (state.pid > 0) {
			int status_file = job_state_open_status();

			follow(signals, state.pid);
			status = job_state_read_status(status_file, state.pid);
			close(status_file);
		}
		if (state.pid > 0 || state.is_moving)
			last_news = now_seconds();
		if (state.has_answered || has_arrived)
			last_answer = now_seconds();
		ticket_hold_if_abandoned(now_seconds() - last_answer);
		if (now_seconds() - last_news > ARRIVAL_TIMEOUT_SECONDS)
			errx(EX_UNAVAILABLE, "Fulcrum has not reported job %s for 30 min; its node may have died", id);
		if (poll(&(struct pollfd){signals, POLLIN, 0}, 1, POLL_MILLIS) > 0)
			pass_on_signal(signals, 0);
	}
}

/* The processes of a job that is stored are killed before its requeue. Returns if the job stays, and was really killed. */
static void await_requeue(int signals)
{
	while (leaving_has_begun())
		if (poll(&(struct pollfd){signals, POLLIN, 0}, 1, POLL_MILLIS) > 0)
			pass_on_signal(signals, 0);
}

/* Starts this program again, as the proxy that waits for a job. */
static void await_job(char **argv, const char *id, const char *cause)
{
	setenv(AWAITED_JOB, id, 1);
	setenv(ARRIVAL, cause, 1);
	execv("/proc/self/exe", argv);
}

/* A question about the ticket can take minutes. Only SIGTERM may end the proxy meanwhile. */
static void block_all_but_sigterm(sigset_t *previous)
{
	sigset_t others;

	sigfillset(&others);
	sigdelset(&others, SIGTERM);
	sigprocmask(SIG_SETMASK, &others, previous);
}

void proxy_run(char **argv)
{
	const char *id = getenv(AWAITED_JOB);
	char *interpreter = strdupa(argv[1]); /* await_job needs the whole word */
	sigset_t all;
	pid_t script = -1;
	int signals, status;

	prepare_command(interpreter, argv + 2);
	if (atoi(getenv("SLURM_TASK_PID") ?: "0") != getpid())
		start_unmanaged(); /* the script has started itself again */
	block_all_but_sigterm(&original_mask);
	output_leave_side_files();
	if (id == NULL && (id = ticket_awaited_job()) != NULL)
		await_job(argv, id, ticket_is_of_restart() ? "restart" : "move");
	if (id == NULL)
		output_begin_again();
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	prctl(PR_SET_NAME, "fulcrum-slurm"); /* BatchProxy.java searches this name */
	if (id == NULL && ticket_network_job() != NULL)
		script = start_in_network(ticket_network_job());
	if (id == NULL)
		ticket_check_total_time();
	if (id == NULL && script < 0)
		script = witness_start(start_script);
	else
		witness_start(NULL);
	signals = signalfd(-1, &all, SFD_CLOEXEC);
	if (id != NULL)
		follow_moved_job(signals, id);
	if (script < 0) {
		sigprocmask(SIG_SETMASK, &original_mask, NULL);
		start_unmanaged();
	}
	follow(signals, script);
	status = witness_status(!is_leaving(script));
	if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) {
		await_requeue(signals);
		block_all_but_sigterm(NULL);
		if ((id = ticket_stored_job()) != NULL) {
			witness_end();
			await_job(argv, id, "start");
		}
	}
	end_like(status);
}
