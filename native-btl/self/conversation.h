/*
 * A connection to the node of this machine. The client sends one line of JSON and receives one or more lines of JSON
 * (runtime/cluster/protocols.md, "The local socket"). These functions have no global state and install no signal handlers. No open
 * connection survives an execve(2).
 */
#ifndef FULCRUM_CONVERSATION_H
#define FULCRUM_CONVERSATION_H

#include <stdbool.h>
#include <stddef.h>

#define FULCRUM_DEFAULT_SOCKET "/run/fulcrum/fulcrum.sock"

/*
 * A connection, with the received data that was not returned yet. The caller provides the buffer. Its size limits the
 * length of a line.
 */
struct conversation {
	int fd;
	char *buffer;
	size_t size_bytes;
	size_t filled_bytes;
	size_t taken_bytes; /* length of the latest line with its line end */
	long timeout_millis;
};

/* Returns the path of the node's socket: the value of FULCRUM_SOCKET, or the default. */
const char *conversation_socket_path(void);

/*
 * Connects to the node. Returns false with errno on failure. timeout_millis is the timeout for connecting, and later
 * for each answer.
 */
bool conversation_open(struct conversation *connection, char *buffer, size_t size_bytes, long timeout_millis);

/* Sends the whole text. Returns false with errno on failure. */
bool conversation_send(const struct conversation *connection, const char *text, size_t length_bytes);

/*
 * Returns the next line without its line end. The line is valid until the next call. Returns NULL with errno:
 * - ETIMEDOUT: the timeout has expired
 * - ECONNRESET: the node has closed the connection
 * - EMSGSIZE: the line is longer than the buffer
 */
char *conversation_receive(struct conversation *connection);

/* Closes the connection without changing errno. */
void conversation_close(const struct conversation *connection);

/*
 * Returns the value of a field in a flat JSON object, or NULL if there is no such field. The name must include its
 * quotes. This function does not parse JSON completely. That is not necessary, because the node writes a backslash
 * before each quote in a text. So a quoted name is never found inside a text.
 */
const char *json_field(const char *json, const char *quoted_name);

/* Returns true if the field exists and its value is true. */
bool json_true(const char *json, const char *quoted_name);

/* Returns the length in bytes of the text behind an opening quote. A quote behind a backslash belongs to the text. */
int json_quoted_length(const char *text);

#endif
