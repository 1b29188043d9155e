#define _GNU_SOURCE
#include "relay_process.h"

#include <err.h>
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include "caller_node.h"
#include "relay.h"
#include "streams.h"

/* The error stream stays open this long for a message about an output file that cannot be written. */
#define WRITE_ERROR_SECONDS 1

/* The other node knows the job when its launcher has registered, for which that launcher waits 20 s. */
enum { START_POLLS = 300, START_POLL_MICROS = 100000 };

static bool detaches_at_start;
static const struct job_start *job;
static const char *job_name;
static int launcher_socket;
static pid_t launcher;
static char job_id[JOB_ID_BYTES];
static _Atomic bool job_ended;
static _Atomic bool is_detached; /* the job outlives the connection */
static _Atomic bool has_moved;	 /* the job has a new home, and the local node stands in for the connection */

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

static void report(int status, bool output_continues)
{
	struct job_report message = {status, output_continues};

	send(launcher_socket, &message, sizeof(message), MSG_NOSIGNAL);
}

static void forward(const siginfo_t *signal, bool to_group)
{
	if (is_detached && node_may_shut_down(signal))
		return;
	if (has_moved)
		node_signal_job(job_id, signal->si_signo);
	else
		channel_send(to_group ? FRAME_GROUP_SIGNAL : FRAME_SIGNAL, signal->si_signo, NULL, 0);
	if (has_moved && signal->si_signo == SIGTSTP)
		report(W_STOPCODE(SIGSTOP), true);
}

static void *forward_signals(void *unused)
{
	siginfo_t info;
	sigset_t all;

	while (read(launcher_socket, &info, sizeof(info)) == sizeof(info))
		forward(&info, was_sent_to_group(info.si_signo));
	if (!job_ended) { /* fulcrum-run was killed; the end of the connection kills a job that is not detached */
		if (is_detached)
			forward(&(siginfo_t){.si_signo = SIGKILL}, true);
		_exit(EXIT_FAILURE);
	}
	sigfillset(&all);
	sigdelset(&all, SIGPWR);
	for (;;)
		if (sigwaitinfo(&all, &info) > 0 && info.si_pid != launcher)
			forward(&info, true);
	return unused;
}

static bool has_unsent_input(void)
{
	int unread = 0;

	ioctl(STDIN_FILENO, FIONREAD, &unread);
	return relay_is_open(STDIN_FILENO) && !isatty(STDIN_FILENO) && (unread > 0 || relay_awaits_peer(STDIN_FILENO));
}

void relay_detach_at_start(void)
{
	detaches_at_start = true;
}

/* The runtime repeats its signal until the job is detached. */
static void *detach_at_drain(void *unused)
{
	char id[JOB_ID_BYTES];

	for (int polls = 0; detaches_at_start && polls < START_POLLS; polls++, usleep(START_POLL_MICROS))
		if (node_find_job(job_name, id) && channel_send(FRAME_DETACH, false, id, strlen(id)))
			break;

	for (;;) {
		bool nohup = await_drain();

		if (!is_detached && node_find_job(job_name, id))
			channel_send(FRAME_DETACH, nohup && !has_unsent_input(), id, strlen(id));
	}
	return unused;
}

/* The runtime recognizes a detached job by this name (JobConnections.java). */
static void note_detached(void)
{
	is_detached = true;
	prctl(PR_SET_NAME, "fulcrum-waiter");
}

/* Ends the connection, so that the job's first home can be switched off, and waits for the job's end. */
static _Noreturn void follow_moved_job(void)
{
	int status;

	has_moved = true;
	note_detached();
	channel_cut();
	status = node_await_job(job_id);
	for (int fd = STDOUT_FILENO; fd < STREAMS; fd++)
		if (job->modes[fd] == STREAM_REOPENED)
			streams_skip_output(fd);
	if (status < 0)
		errx(EX_UNAVAILABLE, "job %s is lost; see `fulcrum jobs`", job_id);
	job_ended = true;
	report(W_EXITCODE(status, 0), false);
	_exit(EXIT_SUCCESS);
}

static void *exit_after_output(void *unused)
{
	relay_await_end(STDOUT_FILENO, 0);
	relay_await_end(STDERR_FILENO, 0);
	_exit(EXIT_SUCCESS);
	return unused;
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
	start_thread(detach_at_drain, NULL);
	while ((frame = channel_receive()) != NULL) {
		if (frame->type == FRAME_STOPPED)
			report(W_STOPCODE(SIGSTOP), true);
		else if (frame->type == FRAME_EXITED)
			report_end(frame);
		else if (frame->type == FRAME_DETACHED && node_find_job(name, job_id))
			note_detached();
		else if (frame->type == FRAME_MOVED && node_find_job(name, job_id))
			follow_moved_job();
		relay_handle(frame);
	}
	if (is_detached && !job_ended)
		follow_moved_job();
	err(EX_UNAVAILABLE, "job %s is lost, because the connection to %.*s has failed", name, (int)strcspn(name, ":"), name);
}
