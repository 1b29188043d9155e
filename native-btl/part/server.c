/* The server of the remote shell. Each connection gets one process, which relays the output of its command. */
#define _GNU_SOURCE
#include "shell.h"

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

/* Max size of a command and its environment. The kernel allows at most 6 MiB (execve(2)). */
#define MAX_REQUEST_BYTES (8 << 20)

/* These variables describe the part, so a command gets the server's values. */
static const char *const own_variables[] = {"FULCRUM_HOME_NODE", "FULCRUM_JOB", "HOSTNAME"};

/* Returns the next text of a request. Takes no byte of the input that follows the request. */
static char *read_text(int connection)
{
	static char request[MAX_REQUEST_BYTES];
	static size_t used;
	char *text = request + used, *end = NULL;

	while (end == NULL) {
		ssize_t got = recv(connection, request + used, sizeof(request) - used, MSG_PEEK);

		if (got <= 0)
			_exit(EXIT_SHELL);
		end = memchr(request + used, '\0', (size_t)got);
		got = end == NULL ? got : end + 1 - (request + used);
		if (!read_all(connection, request + used, (size_t)got))
			_exit(EXIT_SHELL);
		used += (size_t)got;
	}
	return text;
}

/* Takes the same time for all texts of one length. */
static bool is_secret(const char *text)
{
	const char *secret = getenv(SECRET_VARIABLE) ?: "";
	int difference = *secret == '\0' || strlen(text) != strlen(secret);

	for (size_t i = 0; secret[i] != '\0' && text[i] != '\0'; i++)
		difference |= secret[i] ^ text[i];
	return difference == 0;
}

static void read_environment(int connection)
{
	const char *own[sizeof(own_variables) / sizeof(*own_variables)];

	for (size_t i = 0; i < sizeof(own) / sizeof(*own); i++)
		own[i] = getenv(own_variables[i]);
	clearenv();
	for (char *variable; *(variable = read_text(connection)) != '\0';)
		putenv(variable);
	for (size_t i = 0; i < sizeof(own) / sizeof(*own); i++)
		own[i] == NULL ? unsetenv(own_variables[i]) : setenv(own_variables[i], own[i], true);
}

/* Like sshd, runs the command with the user's shell, in the home directory and in a session of its own. */
static _Noreturn void execute(const char *command, int input, int output, int errors)
{
	const char *shell = getenv("SHELL") ?: "";
	sigset_t none;

	if (dup2(input, STDIN_FILENO) < 0 || dup2(output, STDOUT_FILENO) < 0 || dup2(errors, STDERR_FILENO) < 0)
		_exit(EXIT_SHELL);
	setsid();
	for (int number = 1; number < NSIG; number++)
		signal(number, SIG_DFL);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	if (chdir(getenv("HOME") ?: "/") != 0 && chdir("/") != 0)
		err(EXIT_SHELL, "cannot enter a directory");
	if (access(shell, X_OK) != 0 || strstr(shell, "nologin") != NULL)
		shell = "/bin/sh";
	execl(shell, shell, *command == '\0' ? NULL : "-c", command, NULL);
	err(EXIT_SHELL, "%s", shell);
}

/* Returns when both streams have ended. Ends this process if the client is gone. */
static void relay(int connection, int output, int errors)
{
	struct pollfd streams[] = {{.fd = output, .events = POLLIN}, {.fd = errors, .events = POLLIN}};
	struct {
		struct frame_head head;
		char bytes[MAX_FRAME_BYTES];
	} frame;

	while (streams[0].fd >= 0 || streams[1].fd >= 0) {
		if (poll(streams, 2, -1) < 0)
			continue;
		for (uint32_t i = 0; i < 2; i++) {
			ssize_t got = streams[i].revents == 0 ? -1 : read(streams[i].fd, frame.bytes, sizeof(frame.bytes));

			frame.head = (struct frame_head){STDOUT_FILENO + i, (uint32_t)got};
			if (got == 0)
				streams[i].fd = -1;
			else if (got > 0 && !write_all(connection, &frame, sizeof(frame.head) + (size_t)got))
				_exit(EXIT_SHELL);
		}
	}
}

static _Noreturn void answer(int connection)
{
	int output[2], errors[2], status = 0;
	char rest[4096], *command;
	pid_t child;

	signal(SIGCHLD, SIG_DFL);
	setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
	if (!is_secret(read_text(connection)))
		_exit(EXIT_SHELL);
	command = read_text(connection);
	read_environment(connection);
	if (pipe2(output, O_CLOEXEC) != 0 || pipe2(errors, O_CLOEXEC) != 0 || (child = fork()) < 0)
		_exit(EXIT_SHELL);
	if (child == 0)
		execute(command, connection, output[1], errors[1]);
	close(output[1]);
	close(errors[1]);
	relay(connection, output[0], errors[0]);
	while (waitpid(child, &status, 0) < 0 && errno == EINTR)
		continue;
	write_all(connection, &(struct frame_head){0, WIFEXITED(status) ? (uint32_t)WEXITSTATUS(status) : EXIT_SHELL},
		  sizeof(struct frame_head));
	/* With unread input, a close would reset the connection, and the client could miss its last output. */
	shutdown(connection, SHUT_WR);
	while (read(connection, rest, sizeof(rest)) > 0)
		continue;
	_exit(EXIT_SUCCESS);
}

void serve(int first_process)
{
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(SHELL_PORT)};
	int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct pollfd events[] = {{.fd = listener, .events = POLLIN}, {.fd = first_process, .events = POLLIN}};

	/* A signal for the whole job is meant for its programs. */
	for (int number = 1; number < NSIG; number++)
		signal(number, SIG_IGN);
	if (bind(listener, (struct sockaddr *)&address, sizeof(address)) != 0 || listen(listener, SOMAXCONN) != 0)
		err(EX_OSERR, "cannot open port %d of the job network", SHELL_PORT);
	while (poll(events, 2, -1) < 0 || events[1].revents == 0) {
		int connection = accept4(listener, NULL, NULL, SOCK_CLOEXEC);

		if (connection >= 0 && fork() == 0) {
			close(listener);
			close(first_process);
			answer(connection);
		}
		close(connection);
	}
	exit(EXIT_SUCCESS);
}
