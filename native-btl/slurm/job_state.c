#define _GNU_SOURCE
#include "job_state.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "../self/conversation.h"

enum { ANSWER_TIMEOUT_MILLIS = 20000 };

/* The field exit_code of /proc/PID/stat, counted from the state. */
enum { EXIT_CODE_FIELD = 50 };

/* Returns the answer, which is valid until the next call, or NULL. */
static char *ask(const char *request)
{
	static char buffer[2 * PATH_MAX];
	struct conversation node;
	char *answer = NULL;

	if (!conversation_open(&node, buffer, sizeof(buffer), ANSWER_TIMEOUT_MILLIS))
		return NULL;
	if (conversation_send(&node, request, strlen(request)))
		answer = conversation_receive(&node);
	conversation_close(&node);
	return answer;
}

struct job_state job_state_ask(const char *id)
{
	struct job_state state = {0};
	const char *answer, *field;
	char request[128];

	snprintf(request, sizeof(request), "{\"verb\":\"job-state\",\"job\":\"%.64s\"}\n", id);
	answer = ask(request);
	if (answer != NULL) {
		state.has_answered = json_true(answer, "\"ok\"");
		state.is_moving = json_true(answer, "\"moving\"");
		state.has_network = json_true(answer, "\"network\"");
		field = json_field(answer, "\"pid\"");
		state.pid = field == NULL ? 0 : atoi(field);
		field = json_field(answer, "\"status\"");
		state.has_ended = field != NULL;
		state.exit_status = field == NULL ? 0 : atoi(field);
	}
	return state;
}

bool job_state_delays_signal(void)
{
	return json_true(ask("{\"verb\":\"slurm-task-signal\"}\n") ?: "", "\"delays\"");
}

bool job_state_was_warned(void)
{
	return json_true(ask("{\"verb\":\"slurm-warned\"}\n") ?: "", "\"warned\"");
}

int job_state_open_status(void)
{
	const char *path = json_field(ask("{\"verb\":\"slurm-status-file\"}\n") ?: "", "\"path\"");

	return path == NULL ? -1 : open(strndupa(path + 1, (size_t)json_quoted_length(path + 1)), O_RDONLY | O_CLOEXEC);
}

/* The kernel shows the status 0 to a reader that may not inspect the process. get_robust_list(2) needs the same right. */
static int status_of_zombie(pid_t pid)
{
	char text[2048], *field;
	ssize_t length;
	int file;

	snprintf(text, sizeof(text), "/proc/%d/stat", (int)pid);
	file = open(text, O_RDONLY | O_CLOEXEC);
	length = read(file, text, sizeof(text) - 1);
	close(file);
	text[length > 0 ? length : 0] = '\0';
	field = strrchr(text, ')');
	if (field == NULL || strncmp(field, ") Z", 3) != 0 || syscall(SYS_get_robust_list, pid, &(void *){NULL}, &(size_t){0}) != 0)
		return -1;
	for (int count = 0; field != NULL && count < EXIT_CODE_FIELD; count++)
		field = strchr(field + 1, ' ');
	return field == NULL ? -1 : atoi(field);
}

int job_state_read_status(int file, pid_t first)
{
	int status = status_of_zombie(first); /* the keeper writes the file before it reaps the process */
	char text[16] = "";

	return pread(file, text, sizeof(text) - 1, 0) > 0 ? atoi(text) : status;
}
