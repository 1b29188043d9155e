/* The client of the remote shell. For a host outside the job, it becomes the real program. */
#define _GNU_SOURCE
#include "shell.h"

#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <limits.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* The options of ssh(1) that take a value. */
#define WITH_VALUE "BbcDEeFIiJLlmOoPpQRSWw"

/* The options of ssh(1) that ask for a tunnel or a subsystem. If they were ignored, the call would seem to succeed. */
#define UNSUPPORTED "DLNRsWw"

/* The server of a part may still be starting. */
#define CONNECT_TRIES 250
#define CONNECT_PAUSE_MICROS 20000

struct request {
	const char *host;
	const char *user; /* or NULL */
	bool has_input;
	bool is_background;
	char unsupported; /* the letter of such an option, or 0 */
	char **command;
};

static const char *tools(void)
{
	return getenv(TOOLS_VARIABLE) ?: "/nonexistent";
}

/* Reads one word of options, such as -nl. Returns the next word. */
static char **parse_options(char **word, struct request *request)
{
	for (const char *letter = *word + 1; *letter != '\0'; letter++) {
		request->has_input &= *letter != 'n' && *letter != 'f';
		request->is_background |= *letter == 'f';
		if (strchr(UNSUPPORTED, *letter) != NULL)
			request->unsupported = *letter;
		if (strchr(WITH_VALUE, *letter) != NULL) {
			const char *value = letter[1] != '\0' || word[1] == NULL ? letter + 1 : *++word;

			request->user = *letter == 'l' ? value : request->user;
			break;
		}
	}
	return word + 1;
}

/* Options may stand before and after the host. */
static struct request parse(char **word)
{
	struct request request = {.has_input = true};
	bool has_options = true;

	while (*word != NULL && (request.host == NULL || (has_options && **word == '-'))) {
		if (has_options && strcmp(*word, "--") == 0) {
			has_options = false;
			word++;
		} else if (has_options && **word == '-') {
			word = parse_options(word, &request);
		} else {
			const char *at = strrchr(*word, '@');

			request.user = at == NULL ? request.user : strndup(*word, (size_t)(at - *word));
			request.host = at == NULL ? *word : at + 1;
			word++;
		}
	}
	request.command = word;
	return request;
}

/* Searches the file `parts`, whose lines have an address and then the names of that part. */
static bool find_part(const char *host, struct in_addr *address)
{
	char path[PATH_MAX], line[1024];
	bool is_found = strcmp(host, "localhost") == 0;
	FILE *parts;

	address->s_addr = htonl(INADDR_LOOPBACK);
	snprintf(path, sizeof(path), "%s/parts", tools());
	parts = fopen(path, "re");
	while (parts != NULL && !is_found && fgets(line, sizeof(line), parts) != NULL) {
		for (const char *name = strtok(line, " \n"); name != NULL; name = strtok(NULL, " \n"))
			is_found |= strcasecmp(name, host) == 0;
		inet_pton(AF_INET, line, address);
	}
	if (parts != NULL)
		fclose(parts);
	return is_found;
}

static bool is_own_user(const char *name)
{
	const struct passwd *user = name == NULL ? NULL : getpwnam(name);

	return name == NULL || (user != NULL && user->pw_uid == getuid());
}

static _Noreturn void become_real(const char *name, char **arguments, const char *host)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/real/%s", tools(), name);
	execv(path, arguments);
	err(EXIT_SHELL, "%s is no node of this job, and this node has no %s for other hosts", host ?: "the target", name);
}

static int connect_to(const char *host, struct in_addr part)
{
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(SHELL_PORT), .sin_addr = part};

	for (int tries = 1;; tries++) {
		int connection = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

		if (connect(connection, (struct sockaddr *)&address, sizeof(address)) == 0) {
			setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
			return connection;
		}
		if (errno != ECONNREFUSED || tries == CONNECT_TRIES)
			err(EXIT_SHELL, "cannot reach part %s of this job", host);
		close(connection);
		usleep(CONNECT_PAUSE_MICROS);
	}
}

static bool send_request(int connection, char **command)
{
	char *text = NULL;
	size_t bytes = 0;
	FILE *request = open_memstream(&text, &bytes);

	if (request == NULL)
		return false;
	fprintf(request, "%s%c", getenv(SECRET_VARIABLE) ?: "", '\0');
	for (char **word = command; *word != NULL; word++)
		fprintf(request, "%s%s", word == command ? "" : " ", *word);
	fputc('\0', request);
	for (char **variable = environ; *variable != NULL; variable++)
		if (**variable != '\0')
			fprintf(request, "%s%c", *variable, '\0');
	fputc('\0', request);
	return fclose(request) == 0 && write_all(connection, text, bytes);
}

static void *send_input(void *socket)
{
	int connection = *(int *)socket;
	struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
	char bytes[MAX_FRAME_BYTES];
	ssize_t got;

	while ((got = read(STDIN_FILENO, bytes, sizeof(bytes))) != 0) {
		if (got < 0 && (errno == EAGAIN || errno == EINTR))
			poll(&input, 1, -1);
		else if (got < 0 || !write_all(connection, bytes, (size_t)got))
			break;
	}
	shutdown(connection, SHUT_WR);
	return NULL;
}

/* Returns in a child. The caller sees a success. */
static void enter_background(void)
{
	pid_t child = fork();

	if (child < 0)
		err(EXIT_SHELL, "cannot continue in the background");
	if (child > 0)
		_exit(EXIT_SUCCESS);
}

void call(const char *name, char **arguments)
{
	struct request request = parse(arguments + 1);
	static char bytes[MAX_FRAME_BYTES];
	static int connection;
	struct frame_head head;
	struct in_addr part;
	pthread_t sender;

	if (request.host == NULL || !find_part(request.host, &part) || !is_own_user(request.user))
		become_real(name, arguments, request.host);
	if (request.unsupported != 0)
		errx(EXIT_SHELL, "the option -%c does not work between the parts of a job; %s", request.unsupported,
		     request.unsupported == 's' ? "use rsync or `scp -O`" : "connect directly to the part's port");
	connection = connect_to(request.host, part);
	if (!send_request(connection, request.command))
		err(EXIT_SHELL, "cannot send a command to %s", request.host);
	if (request.is_background)
		enter_background();
	if (!request.has_input)
		shutdown(connection, SHUT_WR);
	else if (pthread_create(&sender, NULL, send_input, &connection) != 0)
		errx(EXIT_SHELL, "cannot start a thread");
	while (read_all(connection, &head, sizeof(head)) && head.stream <= STDERR_FILENO && head.length <= sizeof(bytes)) {
		if (head.stream == 0)
			exit((int)head.length);
		if (!read_all(connection, bytes, head.length))
			break;
		if (!write_all((int)head.stream, bytes, head.length))
			err(EXIT_SHELL, "cannot write the output of %s", request.host);
	}
	errx(EXIT_SHELL, "%s has closed the connection; it admits only processes with the job's " SECRET_VARIABLE,
	     request.host);
}
