#define _GNU_SOURCE
#include "ticket.h"

#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>
#include <time.h>
#include <unistd.h>

#include "../self/conversation.h"

/* Fulcrum requeues a job into a reservation with this prefix and the job's id in Fulcrum. */
#define RESERVATION_PREFIX "fulcrum-"

/* See Ticket.java. */
#define TICKET_PREFIX "fulcrum:job="
#define CLOSED_TICKET ",state=running"

enum { ANSWER_TIMEOUT_MILLIS = 45000, FIRST_START_TIMEOUT_MILLIS = 3000, TIMEOUT_SECONDS = 1800 };

enum { ID_BYTES = 64 };

static char job[ID_BYTES], network_job[ID_BYTES];

static void take_id(char id[ID_BYTES], const char *text)
{
	snprintf(id, ID_BYTES, "%.*s", (int)strspn(text, "-abcdefghijklmnopqrstuvwxyz0123456789"), text);
}

/* Returns whether the node has answered. Prints its warning. */
static bool ask_node(long timeout_millis)
{
	static const char request[] = "{\"verb\":\"slurm-start\"}\n";
	struct conversation node;
	char buffer[1024];
	const char *answer = NULL, *id = NULL, *network, *warning;

	if (!conversation_open(&node, buffer, sizeof(buffer), timeout_millis))
		return false;
	if (conversation_send(&node, request, strlen(request)))
		answer = conversation_receive(&node);
	if (answer != NULL && json_true(answer, "\"ok\"") && (id = json_field(answer, "\"job\"")) != NULL) {
		take_id(job, id + 1);
		if ((network = json_field(answer, "\"network\"")) != NULL)
			take_id(network_job, network + 1);
		warning = json_field(answer, "\"warning\"");
		if (warning != NULL)
			fprintf(stderr, "fulcrum: %.*s\n", json_quoted_length(warning + 1), warning + 1);
	}
	conversation_close(&node);
	return id != NULL;
}

/* Returns whether Slurm has answered. For the last task of an array, squeue also lists the other tasks. */
static bool ask_slurm(void)
{
	static const char command[] = "PATH=$PATH:/usr/bin:/usr/local/bin; unset $(env | sed -n 's/^\\(SQUEUE_[A-Z]*\\)=.*/\\1/p'); "
				      "squeue --noheader --jobs=\"$SLURM_JOB_ID\" '--Format=JobID: ,admin_comment:' 2>/dev/null";
	FILE *output = popen(command, "r");
	long id = atol(getenv("SLURM_JOB_ID") ?: "0");
	bool has_answered = false;
	char *line = NULL;
	size_t size_bytes = 0;

	while (output != NULL && getline(&line, &size_bytes, output) > 0) {
		const char *ticket = strstr(line, TICKET_PREFIX);

		if (atol(line) != id)
			continue;
		has_answered = true;
		if (ticket != NULL && strstr(ticket, CLOSED_TICKET) == NULL)
			take_id(job, ticket + strlen(TICKET_PREFIX));
	}
	free(line);
	if (output != NULL)
		pclose(output);
	return has_answered;
}

const char *ticket_awaited_job(void)
{
	const char *reservation = getenv("SLURM_JOB_RESERVATION") ?: "";
	time_t start = time(NULL);

	if (strncmp(reservation, RESERVATION_PREFIX "j-", strlen(RESERVATION_PREFIX "j-")) == 0)
		return reservation + strlen(RESERVATION_PREFIX);
	if (getenv("SLURM_RESTART_COUNT") == NULL) {
		if (!ask_node(FIRST_START_TIMEOUT_MILLIS) && strcmp(getenv("FULCRUM_NETWORK") ?: "", "on") == 0)
			fputs("fulcrum: the job runs without a job network, because the node has not answered\n", stderr);
		return NULL;
	}
	while (!ask_node(ANSWER_TIMEOUT_MILLIS) && !ask_slurm()) {
		if (time(NULL) - start > TIMEOUT_SECONDS)
			errx(EX_UNAVAILABLE, "neither Fulcrum nor squeue has answered for 30 min, so the job may have run already");
		sleep(1);
	}
	return job[0] == '\0' ? NULL : job;
}

const char *ticket_network_job(void)
{
	return network_job[0] == '\0' ? NULL : network_job;
}
