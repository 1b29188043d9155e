#define _GNU_SOURCE
#include "remote_start.h"

#include <err.h>
#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include "../self/conversation.h"
#include "relay.h"
#include "shared_files.h"
#include "streams.h"

#define STARTS_HERE "the job starts on this node: "
#define ANNOUNCE_TIMEOUT_MILLIS 20000
#define SOCKET_POLL_SECONDS 2

static char node[64];
static long job_pid;
static _Atomic bool stop_requested;

/* Finds the file that execvp(3) would execute. */
static bool find_program(const char *name, char path[PATH_MAX], struct stat *file)
{
	const char *directories = strchr(name, '/') != NULL ? "" : getenv("PATH") ?: "/bin:/usr/bin";

	do {
		int length = (int)strcspn(directories, ":");

		if (snprintf(path, PATH_MAX, "%.*s%s%s", length, directories, length > 0 ? "/" : "", name) < PATH_MAX &&
		    stat(path, file) == 0 && S_ISREG(file->st_mode) && access(path, X_OK) == 0)
			return true;
		directories += length;
	} while (*directories++ != '\0');
	return false;
}

/* Connects to the node, and checks that the job would find its directory and its program there. */
static bool prepare_node(const char *ticket, const char *program)
{
	char host[64], port[6], token[65], directory[PATH_MAX], path[PATH_MAX];
	int extra = streams_find_extra_descriptor();
	struct stat file;

	if (!find_program(program, path, &file))
		return false; /* the start on this node reports the error */
	if (sscanf(ticket, "%63s %63s %5s %64[0-9a-f]", node, host, port, token) != 4)
		warnx(STARTS_HERE "the node has sent an unreadable answer");
	else if (extra >= 0)
		warnx(STARTS_HERE "descriptor %d cannot reach %s; if the job does not need it, add %d>&-",
		    extra, node, extra);
	else if (getcwd(directory, sizeof(directory)) == NULL)
		warn(STARTS_HERE "the working directory has no path");
	else if (!channel_connect(host, port, token) || channel_expect(FRAME_RESULT) != 0)
		warn(STARTS_HERE "%s has not taken the job", node);
	else if (!channel_request(FRAME_DIRECTORY, 0, directory))
		warn(STARTS_HERE "cannot enter the working directory %s on %s", directory, node);
	else if (!is_shared_directory(directory))
		warnx(STARTS_HERE "the working directory %s is not the same directory on %s", directory, node);
	else if (!channel_request(FRAME_PROGRAM, file.st_uid, path))
		warnx(STARTS_HERE "%s has no program %s with the same owner", node, path);
	else
		return true;
	return false;
}

static bool send_texts(enum frame_type type, const char *const *texts)
{
	for (; *texts != NULL; texts++)
		if (!channel_send(type, 0, *texts, strlen(*texts)))
			return false;
	return true;
}

static void describe_signals(struct job_start *start, const sigset_t *blocked)
{
	for (int number = 1; number < NSIG; number++) {
		struct sigaction action;
		uint64_t bit = 1ULL << (number - 1);

		if (sigaction(number, NULL, &action) == 0 && action.sa_handler == SIG_IGN)
			start->ignored_signals |= bit;
		if (sigismember(blocked, number) == 1)
			start->blocked_signals |= bit;
	}
}

static void *forward_signals(void *unused)
{
	sigset_t all;

	sigfillset(&all);
	sigdelset(&all, SIGCHLD);
	for (;;) {
		int number = sigwaitinfo(&all, NULL);

		if (number == SIGTSTP || number == SIGTTIN || number == SIGTTOU || number == SIGCONT)
			stop_requested = number != SIGCONT;
		if (number > 0)
			channel_send(FRAME_SIGNAL, number, NULL, 0);
	}
	return unused;
}

static bool announce_job(void)
{
	char request[160], buffer[4096];
	int length = snprintf(request, sizeof(request), "{\"verb\":\"started\",\"process\":\"%s:%ld\"}\n",
	    node, job_pid);
	struct conversation connection;
	const char *answer;

	if (!conversation_open(&connection, buffer, sizeof(buffer), ANNOUNCE_TIMEOUT_MILLIS))
		return false;
	answer = conversation_send(&connection, request, (size_t)length) ? conversation_receive(&connection) : NULL;
	conversation_close(&connection);
	return answer != NULL && json_true(answer, "\"ok\"");
}

/* Reports the job to the local node for `fulcrum ps`, and again to each restarted runtime, which has a new socket. */
static void *keep_job_announced(void *unused)
{
	struct timespec known = {0};
	struct stat socket;

	for (;; sleep(SOCKET_POLL_SECONDS))
		if (stat(conversation_socket_path(), &socket) == 0 &&
		    memcmp(&known, &socket.st_ctim, sizeof(known)) != 0 &&
		    announce_job())
			known = socket.st_ctim;
	return unused;
}

/* Ends this process in the same way as the job has ended, unless output was lost. */
static _Noreturn void exit_as(int status)
{
	sigset_t fatal;

	for (int fd = STDOUT_FILENO; fd < STREAMS; fd++) {
		errno = relay_write_error(fd);
		if (errno != 0 && errno != EPIPE)
			err(EX_IOERR, "cannot write the output of job %s:%ld", node, job_pid);
	}
	if (WIFEXITED(status))
		exit(WEXITSTATUS(status));
	prctl(PR_SET_DUMPABLE, 0); /* a core file of this process would replace that of the job */
	signal(WTERMSIG(status), SIG_DFL);
	sigemptyset(&fatal);
	sigaddset(&fatal, WTERMSIG(status));
	pthread_sigmask(SIG_UNBLOCK, &fatal, NULL);
	raise(WTERMSIG(status));
	exit(128 + WTERMSIG(status));
}

static _Noreturn void stand_in(const struct job_start *start)
{
	const struct frame *frame;
	struct job_end end;

	channel_wait_without_timeout();
	for (int fd = 0; fd < STREAMS; fd++)
		if (start->modes[fd] == STREAM_RELAYED)
			(fd == STDIN_FILENO ? relay_from : relay_to)(fd, fd);
	start_thread(forward_signals, NULL);
	start_thread(keep_job_announced, NULL);
	while ((frame = channel_receive()) != NULL && frame->type != FRAME_EXITED) {
		if (frame->type == FRAME_STOPPED && stop_requested)
			raise(SIGSTOP);
		relay_handle(frame);
	}
	if (frame == NULL)
		err(EX_UNAVAILABLE, "job %s:%ld is lost, because the connection to %s has failed", node, job_pid, node);
	memcpy(&end, frame->payload, sizeof(end));
	streams_finish(start, &end);
	exit_as((int)frame->number);
}

/* Starts the job. Returns only if the other node has certainly not started it, so that a job never runs twice. */
static void start_job(const char *const *options, char *const *program)
{
	struct job_start start = {.umask = umask(0)};
	sigset_t all, blocked;

	umask(start.umask);
	streams_prepare(&start);
	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, &blocked);
	describe_signals(&start, &blocked);
	if (send_texts(FRAME_ARGUMENT, options) && send_texts(FRAME_ARGUMENT, (const char *const *)program) &&
	    send_texts(FRAME_VARIABLE, (const char *const *)environ) &&
	    channel_send(FRAME_START, 0, &start, sizeof(start))) {
		job_pid = channel_expect(FRAME_STARTED);
		if (job_pid < 0)
			err(EX_UNAVAILABLE, "%s has not confirmed the start of the job", node);
		stand_in(&start);
	}
	warn(STARTS_HERE "cannot send the job to %s", node);
	sigprocmask(SIG_SETMASK, &blocked, NULL);
}

void run_on_other_node(const char *ticket, const char *const *options, char *const *program)
{
	if (prepare_node(ticket, program[0]))
		start_job(options, program);
	channel_close();
}
