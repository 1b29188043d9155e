#define _GNU_SOURCE
#include "conversation.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

/* Returns the socket of this user's own node, or else of the system's node. DefaultPaths.java has the same rule. */
static const char *default_socket(void)
{
	static _Thread_local char path[48];
	struct stat directory;
	uid_t uid = geteuid();

	snprintf(path, sizeof(path), "/tmp/fulcrum-%u", uid);
	if (uid == 0 || getauxval(AT_SECURE) != 0 || lstat(path, &directory) != 0 || directory.st_uid != uid ||
	    (directory.st_mode & ACCESSPERMS) != S_IRWXU)
		return FULCRUM_DEFAULT_SOCKET;
	strcat(path, "/fulcrum.sock");
	return access(path, F_OK) == 0 ? path : FULCRUM_DEFAULT_SOCKET;
}

const char *conversation_socket_path(void)
{
	/*
	 * A program with more rights than its caller must not trust the environment. secure_getenv ignores it in this
	 * case.
	 */
	const char *path = secure_getenv("FULCRUM_SOCKET");

	return path != NULL && *path != '\0' ? path : default_socket();
}

static long now_millis(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000L + now.tv_nsec / 1000000L;
}

static bool connect_to(int fd, const struct sockaddr_un *address, long timeout_millis)
{
	struct timeval timeout = {.tv_sec = timeout_millis / 1000, .tv_usec = timeout_millis % 1000 * 1000};
	long deadline = now_millis() + timeout_millis;

	/*
	 * If the node's backlog is full, connect(2) would wait forever. For unix(7) sockets, SO_SNDTIMEO limits this
	 * time.
	 */
	setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
	while (connect(fd, (const struct sockaddr *)address, sizeof(*address)) < 0) {
		/*
		 * An interrupted connect of a unix(7) socket has not begun, so it is repeated. This is different for
		 * internet sockets.
		 */
		if (errno != EINTR || now_millis() >= deadline)
			return false;
	}
	return true;
}

bool conversation_open(struct conversation *connection, char *buffer, size_t size_bytes, long timeout_millis)
{
	const char *path = conversation_socket_path();
	struct sockaddr_un address = {.sun_family = AF_UNIX};

	*connection = (struct conversation){
		.fd = -1, .buffer = buffer, .size_bytes = size_bytes, .timeout_millis = timeout_millis};
	if (strlen(path) >= sizeof(address.sun_path)) {
		errno = ENAMETOOLONG;
		return false;
	}
	strcpy(address.sun_path, path);
	connection->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (connection->fd < 0)
		return false;
	if (!connect_to(connection->fd, &address, timeout_millis)) {
		conversation_close(connection);
		return false;
	}
	return true;
}

bool conversation_send(const struct conversation *connection, const char *text, size_t length_bytes)
{
	while (length_bytes > 0) {
		/*
		 * MSG_NOSIGNAL is used instead of ignoring SIGPIPE. That setting belongs to the program and would
		 * survive an execve.
		 */
		ssize_t sent = send(connection->fd, text, length_bytes, MSG_NOSIGNAL);

		if (sent < 0 && errno == EINTR)
			continue;
		if (sent <= 0)
			return false;
		text += sent;
		length_bytes -= (size_t)sent;
	}
	return true;
}

/*
 * Waits until there is data to read. Returns false with errno if the deadline passes first. Checks at least once, even
 * after the deadline. The process may have been frozen for a move, and data may have arrived meanwhile.
 */
static bool await(int fd, long deadline)
{
	struct pollfd readable = {.fd = fd, .events = POLLIN};

	for (;;) {
		long left = deadline - now_millis();
		int ready = poll(&readable, 1, left > 0 ? (int)left : 0);

		if (ready > 0)
			return true;
		if (ready == 0)
			errno = ETIMEDOUT;
		if (ready == 0 || errno != EINTR)
			return false;
	}
}

/* Reads the available data and appends it to the buffer. Returns false with errno on failure. */
static bool fill(struct conversation *connection, long deadline)
{
	for (;;) {
		ssize_t got;

		if (!await(connection->fd, deadline))
			return false;
		got = read(connection->fd, connection->buffer + connection->filled_bytes,
			   connection->size_bytes - connection->filled_bytes);
		if (got > 0) {
			connection->filled_bytes += (size_t)got;
			return true;
		}
		if (got == 0)
			errno = ECONNRESET;
		if (got == 0 || errno != EINTR)
			return false;
	}
}

char *conversation_receive(struct conversation *connection)
{
	long deadline = now_millis() + connection->timeout_millis;
	size_t searched = 0;

	connection->filled_bytes -= connection->taken_bytes;
	memmove(connection->buffer, connection->buffer + connection->taken_bytes, connection->filled_bytes);
	connection->taken_bytes = 0;
	for (;;) {
		char *end = memchr(connection->buffer + searched, '\n', connection->filled_bytes - searched);

		if (end != NULL) {
			*end = '\0';
			connection->taken_bytes = (size_t)(end + 1 - connection->buffer);
			return connection->buffer;
		}
		searched = connection->filled_bytes;
		if (searched == connection->size_bytes) {
			errno = EMSGSIZE;
			return NULL;
		}
		if (!fill(connection, deadline))
			return NULL;
	}
}

void conversation_close(const struct conversation *connection)
{
	int error = errno;

	close(connection->fd);
	errno = error;
}

const char *json_field(const char *json, const char *quoted_name)
{
	const char *at = strstr(json, quoted_name);

	if (at == NULL)
		return NULL;
	at += strlen(quoted_name);
	at += strspn(at, " \t");
	return *at == ':' ? at + 1 + strspn(at + 1, " \t") : NULL;
}

bool json_true(const char *json, const char *quoted_name)
{
	const char *value = json_field(json, quoted_name);

	return value != NULL && strncmp(value, "true", 4) == 0;
}

int json_quoted_length(const char *text)
{
	const char *end = text;

	while (*end != '\0' && *end != '"')
		end += end[0] == '\\' && end[1] != '\0' ? 2 : 1;
	return (int)(end - text);
}
