#define _GNU_SOURCE
#include "relay_process.h"

#include <err.h>
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include "relay.h"
#include "streams.h"

/* The error stream stays open this long for a message about an output file that cannot be written. */
#define WRITE_ERROR_SECONDS 1

static const struct job_start *job;
static const char *job_name;
static int launcher_socket;
static pid_t launcher;
static _Atomic bool job_ended;

/* Reports a failed write, and closes a pipe, so that its other end notices that the job has closed the stream. */
static void release_stream(int fd)
{
	errno = relay_write_error(fd);
	if (errno != 0 && errno != EPIPE)
		warn("cannot write the output of job %s", job_name);
	if (!job->is_pipe[fd])
		return;
	if (fd == STDERR_FILENO && !job->is_pipe[STDOUT_FILENO])
		relay_await_end(STDOUT_FILENO, WRITE_ERROR_SECONDS);
	streams_close(fd);
	if (fd == STDOUT_FILENO && job->modes[STDERR_FILENO] == STREAM_AS_OUTPUT)
		streams_close(STDERR_FILENO);
}

/* The kernel signals the newest member of a group first. So this process has the signal before fulcrum-run has it. */
static bool was_sent_to_group(int number)
{
	struct timespec no_wait = {0};
	siginfo_t info;
	sigset_t one;

	sigemptyset(&one);
	sigaddset(&one, number);
	return sigtimedwait(&one, &info, &no_wait) == number && info.si_pid != launcher;
}

static void *forward_signals(void *unused)
{
	siginfo_t info;
	sigset_t all;
	int number;

	while (read(launcher_socket, &number, sizeof(number)) == sizeof(number))
		channel_send(was_sent_to_group(number) ? FRAME_GROUP_SIGNAL : FRAME_SIGNAL, number, NULL, 0);
	if (!job_ended)
		_exit(EXIT_FAILURE); /* fulcrum-run was killed; the end of the connection kills the job */
	sigfillset(&all);
	for (;;)
		if (sigwaitinfo(&all, &info) > 0 && info.si_pid != launcher)
			channel_send(FRAME_GROUP_SIGNAL, info.si_signo, NULL, 0);
	return unused;
}

static void *exit_after_output(void *unused)
{
	relay_await_end(STDOUT_FILENO, 0);
	relay_await_end(STDERR_FILENO, 0);
	_exit(EXIT_SUCCESS);
	return unused;
}

static void report(int status, bool output_continues)
{
	struct job_report message = {status, output_continues};

	send(launcher_socket, &message, sizeof(message), MSG_NOSIGNAL);
}

/* Reports the status of the job, unless output was lost. */
static void report_end(const struct frame *frame)
{
	int status = (int)frame->number;
	struct job_end end;

	memcpy(&end, frame->payload, sizeof(end));
	streams_finish(job, &end);
	for (int fd = STDOUT_FILENO; fd < STREAMS; fd++) {
		if (relay_write_error(fd) != 0 && relay_write_error(fd) != EPIPE) {
			relay_await_end(fd, 0); /* until the message is printed */
			status = W_EXITCODE(EX_IOERR, 0);
		}
	}
	job_ended = true;
	report(status, end.output_continues);
	if (end.output_continues)
		start_thread(exit_after_output, NULL);
}

void run_relay_process(const struct job_start *start, const char *name, int socket)
{
	const struct frame *frame;

	job = start;
	job_name = name;
	launcher_socket = socket;
	launcher = getppid();
	prctl(PR_SET_NAME, "fulcrum-relay");
	prctl(PR_SET_PDEATHSIG, SIGCONT); /* fulcrum-run may be killed while both are stopped */
	channel_wait_without_timeout();
	if (job->modes[STDIN_FILENO] == STREAM_RELAYED)
		relay_from(STDIN_FILENO, STDIN_FILENO, READ_BYTES, release_stream);
	for (int fd = STDOUT_FILENO; fd < STREAMS; fd++)
		if (job->modes[fd] == STREAM_RELAYED)
			relay_to(fd, fd, release_stream);
	start_thread(forward_signals, NULL);
	while ((frame = channel_receive()) != NULL) {
		if (frame->type == FRAME_STOPPED)
			report(W_STOPCODE(SIGSTOP), true);
		else if (frame->type == FRAME_EXITED)
			report_end(frame);
		relay_handle(frame);
	}
	err(EX_UNAVAILABLE, "job %s is lost, because the connection to %.*s has failed", name, (int)strcspn(name, ":"), name);
}
