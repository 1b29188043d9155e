#include "job_state.h"

#include <stdio.h>
#include <stdlib.h>

#include "../self/conversation.h"

enum { ANSWER_TIMEOUT_MILLIS = 20000 };

struct job_state job_state_ask(const char *id)
{
	struct job_state state = {0};
	struct conversation node;
	char text[1024], buffer[1024];
	const char *answer = NULL, *field;
	int length = snprintf(text, sizeof(text), "{\"verb\":\"job-state\",\"job\":\"%.64s\"}\n", id);

	if (!conversation_open(&node, buffer, sizeof(buffer), ANSWER_TIMEOUT_MILLIS))
		return state;
	if (conversation_send(&node, text, (size_t)length))
		answer = conversation_receive(&node);
	if (answer != NULL) {
		state.is_moving = json_true(answer, "\"moving\"");
		state.has_network = json_true(answer, "\"network\"");
		field = json_field(answer, "\"pid\"");
		state.pid = field == NULL ? 0 : atoi(field);
		field = json_field(answer, "\"status\"");
		state.has_ended = field != NULL;
		state.exit_status = field == NULL ? 0 : atoi(field);
	}
	conversation_close(&node);
	return state;
}
