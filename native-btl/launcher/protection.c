#define _GNU_SOURCE
#include "protection.h"

#include <err.h>
#include <libgen.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../self/conversation.h"

enum { POLL_MILLIS = 10, TIMEOUT_MILLIS = 120000, ANSWER_TIMEOUT_MILLIS = 20000, MAX_TIME_BYTES = 32 };

static char exceptions[8192];
static sigset_t original_mask, failure;
static int first_filters;

/* The guard compares paths without links. The file itself may not exist yet. */
bool protection_add_exception(const char *path)
{
	char real[2 * PATH_MAX];

	if (realpath(path, real) == NULL) {
		if (realpath(dirname(strdupa(path)), real) == NULL || strlen(path) >= PATH_MAX)
			return false;
		strcat(strcat(real, real[1] == '\0' ? "" : "/"), basename(strdupa(path)));
	}
	if (strlen(exceptions) + 2 * strlen(real) + 2 > sizeof(exceptions))
		return false;
	for (const char *at = real; *at != '\0'; at++)
		sprintf(exceptions + strlen(exceptions), "%02x", (unsigned char)*at);
	strcat(exceptions, ",");
	return true;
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
	/* The node checks the rest. */
	if (strlen(time) > MAX_TIME_BYTES || time[strspn(time, "0123456789. abcdefghijklmnopqrstuvwxyzDHMS")] != '\0') {
		warnx("the job starts, but it is unprotected: FULCRUM_PROTECT must be a time such as 10m");
		return NULL;
	}
	for (char *path = strtok(paths, ":"); path != NULL; path = strtok(NULL, ":"))
		if (!protection_add_exception(path)) {
			warnx("the job starts, but it is unprotected: FULCRUM_PROTECT_EXCEPT has %s, whose directory does not "
			      "exist, or all paths exceed 4,000 bytes", path);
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

static const char *ask_for_cause(void)
{
	static char buffer[1024];
	struct conversation node;
	const char *answer = NULL;
	char question[128], *cause;
	int length = snprintf(question, sizeof(question), "{\"verb\":\"job-state\",\"job\":\"%.64s\"}\n", getenv("FULCRUM_JOB") ?: "");

	if (conversation_open(&node, buffer, sizeof(buffer), ANSWER_TIMEOUT_MILLIS)) {
		if (conversation_send(&node, question, (size_t)length))
			answer = conversation_receive(&node);
		conversation_close(&node);
	}
	cause = answer == NULL ? NULL : (char *)json_field(answer, "\"detail\"");
	if (cause == NULL || *cause++ != '"')
		return "it is unprotected: the node does not answer";
	cause[json_quoted_length(cause)] = '\0';
	return cause;
}

/* This process hibernates here, and resumes with one more filter. */
const char *protection_await(void)
{
	bool is_protected = false, has_failed = false;

	for (int millis = 0; !is_protected && !has_failed && millis < TIMEOUT_MILLIS; millis += POLL_MILLIS) {
		has_failed = sigtimedwait(&failure, NULL, &(struct timespec){0, POLL_MILLIS * 1000000L}) == SIGURG;
		is_protected = count_filters() > first_filters;
	}
	protection_cancel();
	return is_protected ? NULL : ask_for_cause();
}
