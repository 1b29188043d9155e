#define _GNU_SOURCE
#include "protection.h"

#include <err.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../self/conversation.h"
#include "pid_uses.h"

enum { POLL_MILLIS = 10, TIMEOUT_MILLIS = 120000, ANSWER_TIMEOUT_MILLIS = 20000, MAX_TIME_BYTES = 32 };

static char exceptions[8192];
static sigset_t original_mask, failure;
static int first_filters;

/* Each path takes at least 5 bytes of `exceptions`. */
static const char *exception_options[sizeof(exceptions) / 5 + 1];
static size_t exception_count;

static char *drop_last_name(char *absolute)
{
	char *slash = strrchr(absolute, '/');

	slash[slash == absolute ? 1 : 0] = '\0';
	return absolute;
}

/*
 * Stores the absolute path without links, which the guard compares. The job may create any number of the last names
 * later, so those stay as they are.
 */
static bool resolve(const char *path, char real[PATH_MAX])
{
	char next[PATH_MAX], *rest;

	if (*path == '\0' || strlen(path) >= PATH_MAX || realpath(*path == '/' ? "/" : ".", real) == NULL)
		return false;
	for (char *name = strtok_r(strdupa(path), "/", &rest); name != NULL; name = strtok_r(NULL, "/", &rest)) {
		int length = snprintf(next, sizeof(next), "%s/%s", real[1] == '\0' ? "" : real, name);

		if (length < 0 || length >= PATH_MAX)
			return false;
		if (realpath(next, real) != NULL)
			continue;
		strcpy(real, next);
		if (strcmp(name, ".") == 0)
			drop_last_name(real);
		if (strcmp(name, "..") == 0)
			drop_last_name(drop_last_name(real));
	}
	return true;
}

bool protection_add_exception(const char *path)
{
	char real[PATH_MAX], *end = exceptions + strlen(exceptions);

	if (!resolve(path, real) || strlen(exceptions) + 2 * strlen(real) + 2 > sizeof(exceptions))
		return false;
	for (const char *at = real; *at != '\0'; at++)
		end += sprintf(end, "%02x", (unsigned char)*at);
	strcpy(end, ",");
	return asprintf((char **)&exception_options[exception_count++], "--protect-except=%s", real) > 0;
}

const char *const *protection_exception_options(void)
{
	return exception_options;
}

const char *protection_exceptions(void)
{
	return exceptions;
}

const char *protection_read_variables(void)
{
	const char *time = getenv("FULCRUM_PROTECT") ?: "";
	char *paths = strdupa(getenv("FULCRUM_PROTECT_EXCEPT") ?: "");

	if (*time == '\0')
		return NULL;
	/* The daemon reads the time. These characters need no escapes in JSON. */
	if (strlen(time) > MAX_TIME_BYTES ||
	    time[strspn(time, "0123456789.:- abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")] != '\0') {
		warnx("the job starts, but it is unprotected: FULCRUM_PROTECT must be a time such as 10m");
		return NULL;
	}
	for (char *path = strtok(paths, ":"); path != NULL; path = strtok(NULL, ":"))
		if (!protection_add_exception(path)) {
			warnx("the job starts, but it is unprotected: FULCRUM_PROTECT_EXCEPT has %.100s, which cannot be "
			      "resolved, or all paths exceed 4,000 bytes", path);
			return NULL;
		}
	return time;
}

/* Returns -1 if a move has come between the opening of the file and its reading. */
static int count_filters(void)
{
	FILE *status = fopen("/proc/self/status", "re");
	char line[256];
	int count = -1;

	while (status != NULL && count < 0 && fgets(line, sizeof(line), status) != NULL)
		sscanf(line, "Seccomp_filters: %d", &count);
	if (status != NULL)
		fclose(status);
	return count;
}

void protection_prepare(void)
{
	first_filters = count_filters();
	sigemptyset(&failure);
	sigaddset(&failure, SIGURG);
	sigprocmask(SIG_BLOCK, &failure, &original_mask);
}

void protection_cancel(void)
{
	sigprocmask(SIG_SETMASK, &original_mask, NULL);
}

/* Returns a text in the node's answer about this job, or NULL. */
static const char *ask(const char *verb, const char *key)
{
	static char buffer[8192];
	struct conversation node;
	const char *answer = NULL;
	char question[128], *text;
	int length = snprintf(question, sizeof(question), "{\"verb\":\"%s\",\"job\":\"%.64s\"}\n", verb, getenv("FULCRUM_JOB") ?: "");

	if (conversation_open(&node, buffer, sizeof(buffer), ANSWER_TIMEOUT_MILLIS)) {
		if (conversation_send(&node, question, (size_t)length))
			answer = conversation_receive(&node);
		conversation_close(&node);
	}
	text = answer == NULL ? NULL : (char *)json_field(answer, key);
	if (text == NULL || *text++ != '"' || *text == '"')
		return NULL;
	text[json_quoted_length(text)] = '\0';
	return text;
}

/* A protected job has its standard error in a file, which its user may read only after days. */
static void tell_user(const char *start, const char *text)
{
	int terminal = isatty(STDERR_FILENO) ? -1 : open("/dev/tty", O_WRONLY | O_NONBLOCK | O_CLOEXEC);
	sigset_t stop, mask;

	sigemptyset(&stop);
	sigaddset(&stop, SIGTTOU);
	sigprocmask(SIG_BLOCK, &stop, &mask);
	dprintf(STDERR_FILENO, "fulcrum-run: %s%s\n", start, text);
	if (terminal >= 0) {
		dprintf(terminal, "fulcrum-run: %s%s\n", start, text);
		close(terminal);
	}
	sigprocmask(SIG_SETMASK, &mask, NULL);
}

void protection_check_program(char *const *words)
{
	const char *use = pid_uses_find(words);

	if (use != NULL)
		tell_user("warning: a protected job sees only its own processes, and other programs know them by other pids; "
			  "check its use of ", use);
}

/* This process hibernates here, and resumes with one more filter. */
void protection_await(void)
{
	bool is_protected = false, has_failed = false;
	const char *notice;

	for (int millis = 0; !is_protected && !has_failed && millis < TIMEOUT_MILLIS; millis += POLL_MILLIS) {
		has_failed = sigtimedwait(&failure, NULL, &(struct timespec){0, POLL_MILLIS * 1000000L}) == SIGURG;
		is_protected = count_filters() > first_filters;
	}
	protection_cancel();
	if (getenv("FULCRUM_NODES") != NULL && strchr(getenv("FULCRUM_NODES"), ',') != NULL)
		setenv("FULCRUM_PARTS_PROTECTED", "1", true); /* for fulcrum-mpirun */
	if (!is_protected)
		tell_user("the job starts, but ", ask("job-state", "\"detail\"") ?: "it is unprotected: the node does not answer");
	else if ((notice = ask("job-protection-notice", "\"notice\"")) != NULL)
		tell_user("warning: the job is protected as if it had moved: ", notice);
}
