#define _GNU_SOURCE
#include "protection.h"

#include <libgen.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../self/conversation.h"

enum { POLL_MILLIS = 10, TIMEOUT_MILLIS = 120000, ANSWER_TIMEOUT_MILLIS = 20000 };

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
	sigprocmask(SIG_SETMASK, &original_mask, NULL);
	return is_protected ? NULL : ask_for_cause();
}
