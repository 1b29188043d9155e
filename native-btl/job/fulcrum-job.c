/*
 * fulcrum-job: runs a job for a fulcrum-run on another node. The runtime or systemd starts one fulcrum-job per job. The
 * runtime writes these words to its standard input, each with a zero byte, and then an empty word:
 *
 *   KEY RUNTIME FD LAUNCHER SOCKET OWNER…
 *
 * FD is the descriptor of the connection in the process RUNTIME, and KEY is its key. fulcrum-job copies FD, becomes the
 * owner (owner.h) and prints a line. From then on it does not need the runtime, so the job survives a restart. It reads
 * the first frame only as the owner. Its child executes LAUNCHER, this node's fulcrum-run, which registers at SOCKET
 * and becomes the program.
 *
 * For the first part of a job with a job network, the words `first CARETAKER` come first. The other parts, and the first part
 * of a job of Slurm (../slurm/script.h), have the orders
 *
 *   part|script CARETAKER TOOLS JOB NAME=VALUE… OWNER…
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include "../self/conversation.h"
#include "../slurm/script.h"
#include "owner.h"
#include "part.h"
#include "relay.h"
#include "shared_files.h"

/* Max size of arguments and environment together. The kernel allows at most 6 MiB (execve(2)). */
#define MAX_TEXT_BYTES (8 << 20)

enum { KEY, RUNTIME, CONNECTION, LAUNCHER, SOCKET, OWNER };
enum { CARETAKER = 1, TOOLS, JOB, VARIABLES };

/* A growing list of texts that ends with NULL. */
struct texts {
	char **items;
	size_t count;
};

static struct texts arguments, variables;
static struct job_start start;
static int job_fds[STREAMS] = {-1, -1, -1};
static pid_t job, group;
static _Atomic bool job_ended;
static _Atomic bool is_detached; /* the job outlives the connection */

static void append(struct texts *list, const char *text)
{
	static size_t total_bytes;

	total_bytes += strlen(text) + 1 + sizeof(char *);
	list->items = reallocarray(list->items, list->count + 2, sizeof(char *));
	if (total_bytes > MAX_TEXT_BYTES || list->items == NULL || (list->items[list->count++] = strdup(text)) == NULL)
		errx(EX_DATAERR, "the arguments and the environment of the job are too large");
	list->items[list->count] = NULL;
}

/* A program of another owner could be a trap, for example in a /tmp that the nodes do not share. */
static bool has_program(const char *path, uid_t owner)
{
	struct stat file;

	errno = EPERM;
	return access(path, X_OK) == 0 && stat(path, &file) == 0 && file.st_uid == owner;
}

static bool reopen(const char *path, int flags, uint32_t stream)
{
	errno = EINVAL;
	if (stream >= STREAMS || job_fds[stream] >= 0)
		return false;
	job_fds[stream] = open(path, flags | O_NOCTTY | O_CLOEXEC, 0);
	return job_fds[stream] >= 0;
}

static void answer(bool done)
{
	channel_send(FRAME_RESULT, done ? 0 : errno, NULL, 0);
}

/* Handles the requests before the start. Returns false if fulcrum-run does not start the job here. */
static bool await_start(void)
{
	const struct frame *frame;

	answer(true);
	while ((frame = channel_receive()) != NULL) {
		switch (frame->type) {
		case FRAME_FIND_LOCK:
			answer(has_lock(frame->payload, frame->number));
			break;
		case FRAME_DIRECTORY:
			answer(chdir(frame->payload) == 0);
			break;
		case FRAME_PROGRAM:
			answer(has_program(frame->payload, (uid_t)frame->number));
			break;
		case FRAME_REOPEN:
			answer(reopen(frame->payload, (int)(frame->number >> 32), (uint32_t)frame->number));
			break;
		case FRAME_ARGUMENT:
			append(&arguments, frame->payload);
			break;
		case FRAME_VARIABLE:
			append(&variables, frame->payload);
			break;
		case FRAME_START:
			memcpy(&start, frame->payload, sizeof(start));
			return frame->length == sizeof(start);
		default:
			errx(EX_PROTOCOL, "received a frame of type %d before the start", frame->type);
		}
	}
	return false;
}

/* Prepares the job's descriptor of a stream. Returns the other end of its pipe, or -1 if it is not relayed. */
static int open_stream(int stream)
{
	bool is_input = stream == STDIN_FILENO;
	int ends[2];

	if (start.modes[stream] == STREAM_REOPENED)
		lseek(job_fds[stream], start.offsets[stream], SEEK_SET);
	if (start.modes[stream] != STREAM_RELAYED)
		return -1;
	if (pipe2(ends, O_CLOEXEC) != 0 || fcntl(ends[is_input], F_SETFL, O_NONBLOCK) != 0)
		err(EX_OSERR, "cannot create a pipe for the job");
	job_fds[stream] = ends[!is_input];
	return ends[is_input];
}

static void restore_signals(void)
{
	sigset_t blocked;

	sigemptyset(&blocked);
	for (int number = 1; number < NSIG; number++) {
		signal(number, start.ignored_signals >> (number - 1) & 1 ? SIG_IGN : SIG_DFL);
		if (start.blocked_signals >> (number - 1) & 1)
			sigaddset(&blocked, number);
	}
	sigprocmask(SIG_SETMASK, &blocked, NULL);
}

static _Noreturn void become_job(int launcher, const char *socket)
{
	static char *no_variables[] = {NULL};

	setpgid(0, group);
	prctl(PR_SET_PDEATHSIG, SIGKILL); /* without its parent, nobody would receive the job's output and status */
	for (int stream = 0; stream < STREAMS; stream++)
		if (dup2(job_fds[start.modes[stream] == STREAM_AS_OUTPUT ? STDOUT_FILENO : stream], stream) < 0)
			close(stream);
	environ = variables.items ?: no_variables;
	if (strcmp(getenv("FULCRUM_SOCKET") ?: FULCRUM_DEFAULT_SOCKET, socket) != 0)
		setenv("FULCRUM_SOCKET", socket, true);
	umask(start.umask);
	owner_apply_limits();
	restore_signals();
	fexecve(launcher, arguments.items, environ);
	err(EX_OSERR, "cannot execute fulcrum-run");
}

/* Waits for the end of the job, and returns its status. The job stays a zombie, so that its pid is not reused. */
static int await_status(void)
{
	siginfo_t change;

	for (;;) {
		if (waitid(P_PID, (id_t)job, &change, WEXITED | WSTOPPED | WNOWAIT) != 0)
			err(EX_OSERR, "cannot wait for the job");
		if (change.si_code != CLD_STOPPED)
			return change.si_code == CLD_EXITED ? W_EXITCODE(change.si_status, 0) : change.si_status;
		waitid(P_PID, (id_t)job, &change, WSTOPPED | WNOHANG);
		channel_send(FRAME_STOPPED, 0, NULL, 0);
	}
}

static void *report_end(void *unused)
{
	int status = await_status();
	struct job_end end = {0};
	int unread = 0;

	for (int stream = STREAMS - 1; stream >= 0; stream--) {
		if (start.modes[stream] == STREAM_REOPENED) {
			end.offsets[stream] = lseek(job_fds[stream], 0, SEEK_CUR);
			close(job_fds[stream]); /* NFS shows the data to other clients only after the close */
		} else if (start.modes[stream] == STREAM_RELAYED && stream != STDIN_FILENO) {
			end.output_continues |= relay_flush(stream);
		}
	}
	if (start.modes[STDIN_FILENO] == STREAM_RELAYED && !start.is_pipe[STDIN_FILENO]) {
		end.input_bytes = relay_stop(STDIN_FILENO);
		ioctl(job_fds[STDIN_FILENO], FIONREAD, &unread);
		end.input_bytes -= unread;
	}
	job_ended = true;
	channel_send(FRAME_EXITED, status, &end, sizeof(end));
	return unused;
}

/* Returns a new process group. Its leader ends at once, and stays a zombie, so that the group continues to exist. */
static pid_t create_group(void)
{
	pid_t leader = fork();
	siginfo_t end;

	if (leader == 0)
		_exit(setpgid(0, 0));
	if (leader < 0 || waitid(P_PID, (id_t)leader, &end, WEXITED | WNOWAIT) != 0)
		err(EX_OSERR, "cannot create a process group for the job");
	return leader;
}

static void close_pipe(int fd)
{
	close(fd);
}

/* Closes the job's end of a pipe, so that the caller notices when the job closes the stream. */
static void start_relay(int stream, int fd)
{
	if (stream != STDIN_FILENO || start.is_pipe[stream])
		close(job_fds[stream]); /* with other input, report_end counts the unread bytes there */
	if (stream == STDIN_FILENO)
		relay_to(stream, fd, close_pipe);
	else
		relay_from(stream, fd, start.is_pipe[stream] ? READ_WRITES : READ_LINES, close_pipe);
}

/* Returns false if the job still needs its caller for an output. */
static bool free_output(int stream, const char *job_id)
{
	static int file = -1;
	char name[64];

	snprintf(name, sizeof(name), "fulcrum-%.32s.out", job_id);
	if (file < 0)
		file = open(name, O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (file >= 0)
		relay_divert(stream, file);
	return file >= 0 && !relay_awaits_peer(stream);
}

/* Prepares for the switch-off of the caller's node, if the job's streams allow it. */
static void detach(bool nohup, const char *job_id)
{
	for (int stream = STREAMS - 1; stream >= 0; stream--)
		if (relay_is_open(stream) && (!nohup || (stream != STDIN_FILENO && !free_output(stream, job_id))))
			return;
	if (relay_is_open(STDIN_FILENO))
		relay_stop(STDIN_FILENO);
	is_detached = true;
	prctl(PR_SET_NAME, "fulcrum-jobwait"); /* the runtime recognizes a detached job by this name (JobConnections.java) */
	channel_send(FRAME_DETACHED, 0, NULL, 0);
}

/* The runtime sends its signal when the job has left this drained node. The caller then ends the connection. */
static void *release_caller_at_drain(void *unused)
{
	for (;;) {
		await_drain();
		relay_await_end(STDOUT_FILENO, 0);
		relay_await_end(STDERR_FILENO, 0);
		if (is_detached) /* the caller's node may be off */
			_exit(EXIT_SUCCESS);
		channel_send(FRAME_MOVED, 0, NULL, 0);
	}
	return unused;
}

static void run_job(int launcher, const char *socket)
{
	int pipes[STREAMS];
	const struct frame *frame;

	group = start.leads_group ? 0 : create_group();
	for (int stream = 0; stream < STREAMS; stream++)
		pipes[stream] = open_stream(stream);
	job = fork();
	if (job < 0)
		err(EX_OSERR, "cannot start the job");
	if (job == 0)
		become_job(launcher, socket);
	group = group ?: job;
	setpgid(job, group);
	channel_wait_without_timeout();
	channel_send(FRAME_STARTED, job, NULL, 0);
	for (int stream = 0; stream < STREAMS; stream++)
		if (pipes[stream] >= 0)
			start_relay(stream, pipes[stream]);
	start_thread(report_end, NULL);
	start_thread(release_caller_at_drain, NULL);
	while ((frame = channel_receive()) != NULL) {
		if (frame->type == FRAME_SIGNAL || frame->type == FRAME_GROUP_SIGNAL)
			kill(frame->type == FRAME_SIGNAL ? job : -group, (int)frame->number);
		if (frame->type == FRAME_DETACH)
			detach(frame->number != 0, frame->payload);
		relay_handle(frame);
	}
	if (is_detached) {
		waitid(P_PID, (id_t)job, &(siginfo_t){0}, WEXITED | WNOWAIT);
		relay_await_end(STDOUT_FILENO, 0);
		relay_await_end(STDERR_FILENO, 0);
	} else if (!job_ended) { /* fulcrum-run was killed, or its node is gone */
		kill(-group, SIGKILL);
		kill(-job, SIGKILL); /* the job may have made a group of its own */
	}
}

static char **part_order;

static void prepare_script(void)
{
	for (char **variable = part_order + VARIABLES; *variable != NULL; variable++)
		putenv(*variable);
	owner_apply_limits();
	part_begin_first(part_order[TOOLS]);
}

/*
 * A part must be no child of the runtime, whose JDK would take the part's stops from the tracer. The JDK closes the output
 * of a child that has ended, so the parent stays until it has passed on the line with the part's pid. The socket of
 * systemd stays open. There the parent ends at once, because the runtime cannot wait for its end.
 */
static void become_orphan(void)
{
	char line[32];
	ssize_t length;
	int ends[2];
	pid_t child;

	if (isfdtype(STDOUT_FILENO, S_IFSOCK) > 0) {
		if (fork() != 0)
			_exit(EXIT_SUCCESS);
		return;
	}
	if (pipe(ends) != 0 || (child = fork()) < 0)
		err(EX_OSERR, "cannot start a part of the job");
	if (child == 0) {
		dup2(ends[1], STDOUT_FILENO);
		close(ends[0]);
		close(ends[1]);
		return;
	}
	close(ends[1]);
	length = read(ends[0], line, sizeof(line));
	_exit(length > 0 && write(STDOUT_FILENO, line, (size_t)length) == length ? EXIT_SUCCESS : EX_OSERR);
}

static _Noreturn void start_part(struct texts order, bool is_script)
{
	size_t owner = VARIABLES;

	become_orphan();
	setsid();
	if (is_script)
		script_connect(order.items[JOB]);
	part_enter(order.items[CARETAKER]);
	while (owner < order.count && strchr(order.items[owner], '=') != NULL)
		owner++;
	owner_become((int)(order.count - owner), order.items + owner);
	order.items[owner] = NULL;
	part_order = order.items;
	if (is_script)
		script_await(prepare_script);
	owner_apply_limits();
	dprintf(STDOUT_FILENO, "%d\n", (int)getpid());
	part_become_server(order.items[TOOLS], order.items + VARIABLES);
}

static struct texts read_order(void)
{
	struct texts order = {0};
	char *word = NULL;
	size_t size = 0;
	ssize_t length;

	while ((length = getdelim(&word, &size, '\0', stdin)) > 1)
		append(&order, word);
	/* A keeper also needs a unit of systemd outside the node's sandbox. Its order is its command line. */
	if (length >= 0 && order.count == 4 && strcmp(order.items[1], "agent") == 0) {
		execle(order.items[0], "fulcrum-keeper", "agent", order.items[2], order.items[3], NULL, (char *[]){NULL});
		err(EX_OSERR, "cannot start %s", order.items[0]);
	}
	if (length >= 0 && order.count > VARIABLES && (strcmp(order.items[0], "part") == 0 || strcmp(order.items[0], "script") == 0))
		start_part(order, strcmp(order.items[0], "script") == 0);
	if (length >= 0 && order.count > CARETAKER && strcmp(order.items[0], "first") == 0) {
		part_enter(order.items[CARETAKER]);
		order = (struct texts){order.items + CARETAKER + 1, order.count - CARETAKER - 1};
	}
	if (length < 0 || order.count <= OWNER || strlen(order.items[KEY]) != TLS_KEY_BYTES)
		errx(EX_USAGE, "only the daemon uses this program; use `fulcrum run --home best`");
	free(word);
	return order;
}

int main(void)
{
	struct texts order = read_order();
	char **words = order.items;
	int runtime, connection, launcher;
	sigset_t all;

	setsid();
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	runtime = (int)syscall(SYS_pidfd_open, atoi(words[RUNTIME]), 0);
	connection = (int)syscall(SYS_pidfd_getfd, runtime, atoi(words[CONNECTION]), 0);
	launcher = open(words[LAUNCHER], O_PATH | O_CLOEXEC); /* the owner may have no access to its directory */
	if (connection < 0 || launcher < 0)
		err(EX_OSERR, "cannot take over the connection, or open %s", words[LAUNCHER]);
	close(runtime);
	channel_adopt(connection);
	owner_become((int)order.count - OWNER, words + OWNER);
	dprintf(STDOUT_FILENO, "%d\n", (int)getpid());
	if (!channel_accept(words[KEY]))
		err(EX_NOPERM, "refused a job, because the TLS handshake with its caller has failed");
	append(&arguments, "fulcrum-run");
	if (await_start())
		run_job(launcher, words[SOCKET]);
	return EXIT_SUCCESS;
}
