/* Requests that a process sends to its node, and their answers. */
#ifndef FULCRUM_ASK_H
#define FULCRUM_ASK_H

#include <stddef.h>

/* Max length of a line in an answer, in bytes. The node respects this limit (runtime/cluster/protocols.md, "Self-service"). */
#define ASK_MAX_ANSWER_BYTES 4096

/* The process that the request concerns: the calling process or its parent. */
enum asker { ASKER_SELF, ASKER_PARENT };

/*
 * A request. The verbs "move", "join" and "invite" need an argument with its name and value. For "where", both are
 * NULL.
 */
struct question {
	const char *verb;
	enum asker asker;
	const char *name;
	const char *value;
};

/* The last line of an answer. The line is empty if there was no answer. */
struct answer {
	char *line;
	char buffer[ASK_MAX_ANSWER_BYTES];
};

/* Sends a request and waits until it has been carried out. Returns a value of fulcrum.h and stores an explanation. */
int ask(const struct question *question, struct answer *answer);

/* Stores an explanation that comes from this library and not from the node. Returns FULCRUM_USAGE. */
int ask_usage_error(const char *format, ...) __attribute__((format(printf, 1, 2)));

/*
 * Copies the text of a field without its escapes. Shortens the text if it does not fit. Returns the length of the copy,
 * or 0 if there is no such text.
 */
size_t answer_text(const struct answer *answer, const char *quoted_name, char *text, size_t size_bytes);

/* Returns the explanation of this thread's latest request. */
const char *ask_explanation(void);

#endif
