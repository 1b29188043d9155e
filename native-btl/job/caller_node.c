#define _GNU_SOURCE
#include "caller_node.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../self/conversation.h"

#define ANSWER_BYTES 4096
#define TIMEOUT_MILLIS 20000
#define END_POLL_SECONDS 1

/* Returns the node's answer, or NULL if the request has failed. */
static __attribute__((format(printf, 2, 3))) const char *ask(char buffer[ANSWER_BYTES], const char *format, ...)
{
	struct conversation connection;
	const char *answer;
	char request[256];
	va_list values;

	va_start(values, format);
	vsnprintf(request, sizeof(request), format, values);
	va_end(values);
	if (!conversation_open(&connection, buffer, ANSWER_BYTES, TIMEOUT_MILLIS))
		return NULL;
	answer = conversation_send(&connection, request, strlen(request)) ? conversation_receive(&connection) : NULL;
	conversation_close(&connection);
	return answer != NULL && json_true(answer, "\"ok\"") ? answer : NULL;
}

bool node_announce(const char *name)
{
	char buffer[ANSWER_BYTES];

	return ask(buffer, "{\"verb\":\"started\",\"process\":\"%s\"}\n", name) != NULL;
}

static const char *state_field(char buffer[ANSWER_BYTES], const char *job, const char *quoted_name)
{
	const char *answer = ask(buffer, "{\"verb\":\"job-state\",\"job\":\"%s\"}\n", job);

	return answer == NULL ? NULL : json_field(answer, quoted_name);
}

bool node_find_job(const char *name, char id[JOB_ID_BYTES])
{
	char buffer[ANSWER_BYTES];

	return sscanf(state_field(buffer, name, "\"id\"") ?: "", "\"%31[a-z0-9-]", id) == 1;
}

bool node_may_shut_down(const siginfo_t *signal)
{
	char buffer[ANSWER_BYTES];

	if (signal->si_signo != SIGTERM && signal->si_signo != SIGHUP && signal->si_signo != SIGKILL)
		return false;
	const char *answer = ask(buffer, "{\"verb\":\"job-signal-check\",\"signal\":%d,\"pid\":%d,\"own\":%s}\n",
				 signal->si_signo, (int)signal->si_pid, signal->si_uid == getuid() ? "true" : "false");

	return answer == NULL || json_true(answer, "\"shutdown\"");
}

void node_signal_job(const char *id, int number)
{
	char buffer[ANSWER_BYTES];

	ask(buffer, "{\"verb\":\"job-kill\",\"job\":\"%s\",\"signal\":%d}\n", id, number);
}

int node_await_job(const char *id)
{
	char buffer[ANSWER_BYTES];
	const char *status;

	while ((status = state_field(buffer, id, "\"status\"")) == NULL)
		sleep(END_POLL_SECONDS);
	return atoi(status);
}
