#define _GNU_SOURCE
#include "remote_start.h"

#include <err.h>
#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sysexits.h>
#include <unistd.h>

#include "shared_files.h"
#include "stand_in.h"
#include "streams.h"

#define EXIT_NOT_FOUND 127

static char node[64];

/* The start of each message about a failure. */
static const char *outcome;

bool find_program(const char *name, char path[PATH_MAX], struct stat *file)
{
	const char *directories = strchr(name, '/') != NULL ? "" : getenv("PATH") ?: "/bin:/usr/bin";

	do {
		int length = (int)strcspn(directories, ":");

		if (snprintf(path, PATH_MAX, "%.*s%s%s", length, directories, length > 0 ? "/" : "", name) < PATH_MAX &&
		    stat(path, file) == 0 && S_ISREG(file->st_mode) && access(path, X_OK) == 0)
			return true;
		directories += length;
	} while (*directories++ != '\0');
	return false;
}

/* Connects to the node, and checks that the job would find its directory and its program there. */
static bool prepare_node(const char *ticket, const char *program, bool may_start_here)
{
	char host[64], port[6], token[65], directory[PATH_MAX], path[PATH_MAX];
	int extra = streams_find_extra_descriptor();
	struct stat file;

	if (!find_program(program, path, &file)) {
		if (!may_start_here) /* otherwise, the start on this node reports the error */
			errx(EXIT_NOT_FOUND, "%s: no such program", program);
		return false;
	}
	if (sscanf(ticket, "%63s %63s %5s %64[0-9a-f]", node, host, port, token) != 4)
		warnx("%s: the node has sent an unreadable answer", outcome);
	else if (extra >= 0)
		warnx("%s: descriptor %d cannot reach %s; if the job does not need it, add %d>&-", outcome,
		    extra, node, extra);
	else if (getcwd(directory, sizeof(directory)) == NULL)
		warn("%s: the working directory has no path", outcome);
	else if (!channel_connect(host, port, token) || channel_expect(FRAME_RESULT) != 0)
		warn("%s: %s has not taken the job", outcome, node);
	else if (!channel_request(FRAME_DIRECTORY, 0, directory))
		warn("%s: cannot enter the working directory %s on %s", outcome, directory, node);
	else if (!is_shared_directory(directory))
		warnx("%s: the working directory %s is not the same directory on %s", outcome, directory, node);
	else if (!channel_request(FRAME_PROGRAM, file.st_uid, path))
		warnx("%s: %s has no program %s with the same owner", outcome, node, path);
	else
		return true;
	return false;
}

static bool send_texts(enum frame_type type, const char *const *texts)
{
	for (; *texts != NULL; texts++)
		if (!channel_send(type, 0, *texts, strlen(*texts)))
			return false;
	return true;
}

static void describe_signals(struct job_start *start, const sigset_t *blocked)
{
	for (int number = 1; number < NSIG; number++) {
		struct sigaction action;
		uint64_t bit = 1ULL << (number - 1);

		if (sigaction(number, NULL, &action) == 0 && action.sa_handler == SIG_IGN)
			start->ignored_signals |= bit;
		if (sigismember(blocked, number) == 1)
			start->blocked_signals |= bit;
	}
}

/* Starts the job. Returns only if the other node has certainly not started it, so that a job never runs twice. */
static void start_job(const char *const *options, char *const *program)
{
	struct job_start start = {.umask = umask(0), .leads_group = getpgrp() == getpid()};
	sigset_t all, blocked;

	umask(start.umask);
	streams_prepare(&start);
	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, &blocked);
	describe_signals(&start, &blocked);
	if (send_texts(FRAME_ARGUMENT, options) && send_texts(FRAME_ARGUMENT, (const char *const *)program) &&
	    send_texts(FRAME_VARIABLE, (const char *const *)environ) &&
	    channel_send(FRAME_START, 0, &start, sizeof(start))) {
		long job_pid = channel_expect(FRAME_STARTED);
		char name[sizeof(node) + 24];

		if (job_pid < 0)
			err(EX_UNAVAILABLE, "%s has not confirmed the start of the job", node);
		snprintf(name, sizeof(name), "%s:%ld", node, job_pid);
		stand_in(&start, name);
	}
	warn("%s: cannot send the job to %s", outcome, node);
	sigprocmask(SIG_SETMASK, &blocked, NULL);
}

void run_on_other_node(const char *ticket, const char *const *options, char *const *program, bool may_start_here)
{
	outcome = may_start_here ? "the job starts on this node" : "the job cannot start";
	if (prepare_node(ticket, program[0], may_start_here))
		start_job(options, program);
	channel_close();
}
