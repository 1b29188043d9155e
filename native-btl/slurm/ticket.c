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
#define PROTECTED_TICKET ",state=protected"

enum { ANSWER_TIMEOUT_MILLIS = 45000, FIRST_START_TIMEOUT_MILLIS = 3000, TIMEOUT_SECONDS = 1800, POLL_SECONDS = 2 };

enum { CHECK_TIMEOUT_MILLIS = 10000, ID_BYTES = 64, HOLD_SECONDS = 300 };

/* LATER means that the node works, but cannot decide yet. */
enum reply { SILENCE, LATER, ANSWER };

static char job[ID_BYTES], network_job[ID_BYTES];
static bool restarts, has_protected_ticket;

static void take_id(char id[ID_BYTES], const char *text)
{
	snprintf(id, ID_BYTES, "%.*s", (int)strspn(text, "-abcdefghijklmnopqrstuvwxyz0123456789"), text);
}

/* Stores the fields of the node's answer, and prints its warning. */
static enum reply ask_node(const char *verb, long timeout_millis)
{
	struct conversation node;
	char request[64], buffer[1024];
	const char *answer = NULL, *field;
	int length = snprintf(request, sizeof(request), "{\"verb\":\"%s\"}\n", verb);

	if (!conversation_open(&node, buffer, sizeof(buffer), timeout_millis))
		return SILENCE;
	if (conversation_send(&node, request, (size_t)length))
		answer = conversation_receive(&node);
	conversation_close(&node);
	if (answer == NULL)
		return SILENCE;
	if (!json_true(answer, "\"ok\""))
		return strstr(answer, "\"code\":\"not-now\"") != NULL ? LATER : SILENCE;
	if ((field = json_field(answer, "\"job\"")) != NULL)
		take_id(job, field + 1);
	if ((field = json_field(answer, "\"network\"")) != NULL)
		take_id(network_job, field + 1);
	if ((field = json_field(answer, "\"warning\"")) != NULL)
		fprintf(stderr, "fulcrum: %.*s\n", json_quoted_length(field + 1), field + 1);
	restarts = json_true(answer, "\"restarts\"");
	return ANSWER;
}

/*
 * Returns whether Slurm's answer decides. Only a node knows whether a protected job has a checkpoint. For the last task
 * of an array, squeue also lists the other tasks.
 */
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
		has_answered = ticket == NULL || strstr(ticket, PROTECTED_TICKET) == NULL;
		has_protected_ticket = !has_answered;
		if (has_answered && ticket != NULL && strstr(ticket, CLOSED_TICKET) == NULL)
			take_id(job, ticket + strlen(TICKET_PREFIX));
	}
	free(line);
	if (output != NULL)
		pclose(output);
	return has_answered;
}

void ticket_hold_if_abandoned(time_t silent_seconds)
{
	/* For the last task of an array, the id of the job names all tasks. */
	static const char command[] = "PATH=$PATH:/usr/bin:/usr/local/bin job=${SLURM_ARRAY_JOB_ID:+${SLURM_ARRAY_JOB_ID}_$SLURM_ARRAY_TASK_ID}; "
				      "scontrol requeuehold \"${job:-$SLURM_JOB_ID}\" 2>/dev/null";
	static time_t next_try_seconds = HOLD_SECONDS;

	if (silent_seconds < HOLD_SECONDS) {
		next_try_seconds = HOLD_SECONDS;
	} else if (silent_seconds >= next_try_seconds) {
		next_try_seconds = silent_seconds + (system(command) == 0 ? TIMEOUT_SECONDS : HOLD_SECONDS / 5);
	}
}

static const char *await_decision(const char *verb)
{
	time_t last_news = time(NULL);
	enum reply reply;

	while ((reply = ask_node(verb, ANSWER_TIMEOUT_MILLIS)) == LATER || (reply == SILENCE && !ask_slurm())) {
		last_news = reply == LATER ? time(NULL) : last_news;
		if (has_protected_ticket)
			ticket_hold_if_abandoned(time(NULL) - last_news);
		if (time(NULL) - last_news > TIMEOUT_SECONDS)
			errx(EX_UNAVAILABLE, "Fulcrum has not answered for 30 min, and the job may have run already");
		sleep(POLL_SECONDS);
	}
	return job[0] == '\0' ? NULL : job;
}

static bool is_set(const char *variable)
{
	return *(getenv(variable) ?: "") != '\0';
}

const char *ticket_awaited_job(void)
{
	const char *reservation = getenv("SLURM_JOB_RESERVATION") ?: "";

	if (strncmp(reservation, RESERVATION_PREFIX "j-", strlen(RESERVATION_PREFIX "j-")) == 0)
		return reservation + strlen(RESERVATION_PREFIX);
	if (is_set("FULCRUM_RESUME")) {
		if (await_decision("slurm-start") == NULL)
			errx(EX_UNAVAILABLE, "this node cannot continue job %s now", getenv("FULCRUM_RESUME"));
		return job;
	}
	if (getenv("SLURM_RESTART_COUNT") != NULL)
		return await_decision("slurm-start");
	/* For a protected job, the node may have to ask the controller where the script is. */
	if (ask_node("slurm-start", is_set("FULCRUM_PROTECT") ? CHECK_TIMEOUT_MILLIS : FIRST_START_TIMEOUT_MILLIS) != ANSWER &&
	    strcmp(getenv("FULCRUM_NETWORK") ?: "", "on") == 0)
		fputs("fulcrum: the job runs without a job network, because the node has not answered\n", stderr);
	return NULL;
}

bool ticket_is_of_restart(void)
{
	return restarts;
}

bool ticket_may_be_protected(void)
{
	return is_set("FULCRUM_PROTECT") || is_set("FULCRUM_RESUME");
}

void ticket_check_total_time(void)
{
	if (is_set("FULCRUM_TOTAL_TIME") && ask_node("slurm-total-time", CHECK_TIMEOUT_MILLIS) != ANSWER)
		fputs("fulcrum: despite FULCRUM_TOTAL_TIME, the job may end at its time limit, because the node has not answered\n",
		      stderr);
}

void ticket_report_timeout(void)
{
	ask_node("slurm-end", CHECK_TIMEOUT_MILLIS);
}

const char *ticket_stored_job(void)
{
	return ticket_may_be_protected() ? await_decision("slurm-killed") : NULL;
}

bool ticket_job_is_aborted(void)
{
	enum reply reply = SILENCE;

	while (ticket_may_be_protected() && (reply = ask_node("slurm-signal", ANSWER_TIMEOUT_MILLIS)) == LATER)
		sleep(POLL_SECONDS);
	return reply == ANSWER && restarts;
}

const char *ticket_network_job(void)
{
	return network_job[0] == '\0' ? NULL : network_job;
}
