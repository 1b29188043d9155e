#define _GNU_SOURCE
#include "script.h"

#include <err.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sysexits.h>
#include <unistd.h>

#include "../self/conversation.h"
#include "witness.h"

/* The node waits 20 s for each holder. */
enum { ANSWER_TIMEOUT_MILLIS = 90000 };

/* The descriptors of the message: the standard streams, and a file with the texts. */
enum { TEXTS = STDERR_FILENO + 1, DESCRIPTORS };

/* The texts end with a zero byte each. The command and then the environment follow these. */
enum { UMASK, DIRECTORY, PROGRAM, WORD_COUNT, COMMAND };

struct message {
	struct msghdr head;
	struct iovec data;
	_Alignas(struct cmsghdr) char control[CMSG_SPACE(DESCRIPTORS * sizeof(int))];
	char byte;
};

static int witness_connection, command_connection;
static void (*prepare_script)(void);

static void init(struct message *message)
{
	*message = (struct message){.data = {&message->byte, 1}};
	message->head = (struct msghdr){.msg_iov = &message->data, .msg_iovlen = 1, .msg_control = message->control,
					.msg_controllen = sizeof(message->control)};
}

static struct sockaddr_un address_of(const char *job)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};

	snprintf(address.sun_path + 1, sizeof(address.sun_path) - 1, "fulcrum-script-%.64s", job);
	return address;
}

static bool has_peer(int connection, uid_t uid)
{
	struct ucred peer;

	return getsockopt(connection, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof(peer)}) == 0 && peer.uid == uid;
}

static int accept_root(int listener)
{
	int connection;

	while ((connection = accept4(listener, NULL, NULL, SOCK_CLOEXEC)) >= 0 && !has_peer(connection, 0))
		close(connection);
	return connection;
}

/* Prints the node's warning. */
static bool request_parts(void)
{
	static const char request[] = "{\"verb\":\"slurm-network\"}\n";
	struct conversation node;
	char buffer[4096];
	const char *answer = NULL, *warning;

	if (conversation_open(&node, buffer, sizeof(buffer), ANSWER_TIMEOUT_MILLIS)) {
		if (conversation_send(&node, request, strlen(request)))
			answer = conversation_receive(&node);
		conversation_close(&node);
	}
	if (answer == NULL || !json_true(answer, "\"ok\""))
		fputs("fulcrum: the job runs without a job network, because the node has not answered\n", stderr);
	else if ((warning = json_field(answer, "\"warning\"")) != NULL)
		fprintf(stderr, "fulcrum: %.*s\n", json_quoted_length(warning + 1), warning + 1);
	return answer != NULL && json_true(answer, "\"started\"");
}

static bool send_command(int connection, const char *program, char *const *command)
{
	int descriptors[DESCRIPTORS] = {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO, memfd_create("command", MFD_CLOEXEC)};
	FILE *texts = fdopen(descriptors[TEXTS], "w");
	char *directory = get_current_dir_name();
	mode_t mask = umask(0);
	struct message message;
	size_t count = 0;
	bool is_sent;

	umask(mask);
	if (texts == NULL || directory == NULL)
		return false;
	while (command[count] != NULL)
		count++;
	fprintf(texts, "%u%c%s%c%s%c%zu%c", mask, 0, directory, 0, program, 0, count, 0);
	for (char *const *word = command; *word != NULL; word++)
		fprintf(texts, "%s%c", *word, 0);
	for (char **variable = environ; *variable != NULL; variable++)
		fprintf(texts, "%s%c", *variable, 0);
	init(&message);
	*CMSG_FIRSTHDR(&message.head) =
		(struct cmsghdr){.cmsg_len = CMSG_LEN(sizeof(descriptors)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
	memcpy(CMSG_DATA(CMSG_FIRSTHDR(&message.head)), descriptors, sizeof(descriptors));
	is_sent = fflush(texts) == 0 && sendmsg(connection, &message.head, MSG_NOSIGNAL) > 0;
	fclose(texts);
	free(directory);
	return is_sent;
}

pid_t script_start(const char *job, const char *program, char *const *command)
{
	struct sockaddr_un address = address_of(job);
	int listener = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	pid_t script = -1;

	if (bind(listener, (struct sockaddr *)&address, sizeof(address)) != 0 || listen(listener, SOMAXCONN) != 0) {
		warn("the job runs without a job network");
	} else if (request_parts()) {
		witness_connection = accept_root(listener);
		command_connection = accept_root(listener);
		if (recv(witness_connection, &script, sizeof(script), 0) > 0 && send_command(command_connection, program, command)) {
			witness_ask_status_at(witness_connection);
		} else {
			warn("the job runs without a job network");
			script = -1;
			close(witness_connection);
		}
		close(command_connection);
	}
	close(listener);
	return script;
}

void script_connect(const char *job)
{
	struct sockaddr_un address = address_of(job);
	int *connections[] = {&witness_connection, &command_connection};

	for (size_t i = 0; i < sizeof(connections) / sizeof(*connections); i++) {
		*connections[i] = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
		if (connect(*connections[i], (struct sockaddr *)&address, sizeof(address)) != 0 ||
		    ioctl(*connections[i], FIONBIO, &(int){0}) != 0)
			err(EX_UNAVAILABLE, "cannot reach the proxy of job %s", job);
	}
}

/* Returns the texts of a file, with NULL behind the last one. */
static char **read_texts(int descriptor)
{
	FILE *file = fdopen(descriptor, "r");
	char **texts = NULL;

	for (size_t count = 0;; count++) {
		char *text = NULL;

		if (file == NULL || (count == 0 && fseek(file, 0, SEEK_SET) != 0) ||
		    (texts = reallocarray(texts, count + 1, sizeof(*texts))) == NULL)
			err(EX_OSERR, "cannot read the command of the job");
		texts[count] = getdelim(&text, &(size_t){0}, '\0', file) > 0 ? text : NULL;
		if (texts[count] != NULL)
			continue;
		if (count <= COMMAND || strtoul(texts[WORD_COUNT], NULL, 10) > count - COMMAND)
			errx(EX_PROTOCOL, "the command of the job is incomplete");
		fclose(file);
		return texts;
	}
}

static void become_script(void)
{
	int descriptors[DESCRIPTORS];
	struct message message;
	char **texts, **command;
	size_t count;
	sigset_t none;

	dprintf(STDOUT_FILENO, "%d\n", (int)getpid());
	close(witness_connection);
	init(&message);
	if (recvmsg(command_connection, &message.head, MSG_CMSG_CLOEXEC) <= 0 || message.head.msg_controllen == 0 ||
	    CMSG_FIRSTHDR(&message.head)->cmsg_len != CMSG_LEN(sizeof(descriptors))) {
		kill(getppid(), SIGKILL); /* no proxy will ask the witness */
		_exit(EX_UNAVAILABLE);
	}
	memcpy(descriptors, CMSG_DATA(CMSG_FIRSTHDR(&message.head)), sizeof(descriptors));
	for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; stream++)
		dup2(descriptors[stream], stream);
	texts = read_texts(descriptors[TEXTS]);
	count = strtoul(texts[WORD_COUNT], NULL, 10);
	if ((command = calloc(count + 1, sizeof(*command))) == NULL || chdir(texts[DIRECTORY]) != 0)
		err(EX_OSERR, "cannot start the script in %s", texts[DIRECTORY]);
	memcpy(command, texts + COMMAND, count * sizeof(*command));
	environ = texts + COMMAND + count;
	umask((mode_t)atoi(texts[UMASK]));
	prepare_script();
	for (int number = 1; number < NSIG; number++)
		signal(number, SIG_DFL);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	execv(texts[PROGRAM], command);
	err(EX_OSERR, "cannot start %s", texts[PROGRAM]);
}

void script_await(void (*prepare)(void))
{
	sigset_t all;

	if (!has_peer(witness_connection, getuid()) || !has_peer(command_connection, getuid()))
		errx(EX_NOPERM, "the proxy of the job belongs to another user");
	prepare_script = prepare;
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	witness_serve(witness_connection, become_script);
}
