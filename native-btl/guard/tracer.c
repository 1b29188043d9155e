#define _GNU_SOURCE
#include "tracer.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <poll.h>
#include <pthread.h>
#include <search.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include "filter.h"
#include "processes.h"

enum { ERESTARTSYS = 512, ERESTARTNOINTR = 513, PAUSE = -1, RESUME = -2, TIMEOUT_SECONDS = 5 };
enum { OPTIONS = PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC };

#define BIT(signal) (1ULL << ((signal) - 1))

/* The C library uses SA_RESTART for 32 and 33. */
static const uint64_t harmless = FILTER_OWN_SIGNALS >> 1 | BIT(32) | BIT(33);

/* One socket pair for each thread that asks. */
static int handlers[2], orders[2];

/* The threads that have last opened a named pipe, by their ids modulo the size. */
static _Atomic pid_t pipe_openers[1024];
static pid_t keeper;
static bool is_paused = true;

/* The traced threads. The other threads of the guard only search here. */
static void *traced;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static int compare(const void *first, const void *second)
{
	return (first > second) - (first < second);
}

static bool is_traced(pid_t tid)
{
	bool is_found;

	pthread_mutex_lock(&lock);
	is_found = tfind((void *)(intptr_t)tid, &traced, compare) != NULL;
	pthread_mutex_unlock(&lock);
	return is_found;
}

static void set_traced(pid_t tid, bool is_now)
{
	pthread_mutex_lock(&lock);
	if (is_now)
		tsearch((void *)(intptr_t)tid, &traced, compare);
	else
		tdelete((void *)(intptr_t)tid, &traced, compare);
	pthread_mutex_unlock(&lock);
}

void tracer_use_rights(bool uses)
{
	struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
	struct __user_cap_data_struct sets[2] = {{uses ? 1U << CAP_SYS_PTRACE : 0, 1U << CAP_SYS_PTRACE, 0}};

	/* The capabilities are a part of root's own rights. Without them, the files of its processes are hidden. */
	if (geteuid() != 0 && syscall(SYS_capset, &header, sets) != 0)
		_exit(EX_NOPERM);
}

static int newly_traced;

static void seize_thread(pid_t pid, int tid)
{
	(void)pid;
	if (!is_traced(tid) && ptrace(PTRACE_SEIZE, tid, 0, OPTIONS) == 0) {
		set_traced(tid, true);
		newly_traced++;
	}
}

/* A thread that is not traced yet may create further threads. */
static void seize_process(pid_t tid)
{
	do {
		newly_traced = 0;
		process_for_each(tid, "task", seize_thread);
	} while (newly_traced > 1);
}

/* /proc does not show SA_RESTART. */
static void seize_if_it_has_handlers(pid_t pid)
{
	long long caught = process_number(pid, "status", "SigCgt:", 16);

	if (caught != -1 && ((uint64_t)caught & ~harmless) != 0 && !process_is_keeper(pid))
		seize_process(pid);
}

static _Atomic pid_t *opener_of(pid_t tid)
{
	return &pipe_openers[(size_t)tid % (sizeof(pipe_openers) / sizeof(*pipe_openers))];
}

void tracer_note_open(pid_t tid, bool is_pipe)
{
	if (is_pipe || *opener_of(tid) == tid)
		*opener_of(tid) = is_pipe ? tid : 0;
}

/* Returns whether an interrupted call can only have waited for the guard. */
static bool has_waited_for_guard(pid_t tid, const struct user_regs_struct *r)
{
	long number = (long)r->orig_rax;
	unsigned long long flags = number == SYS_open ? r->rsi : r->rdx;

	switch (number) {
	case SYS_open:
	case SYS_openat:
		return (flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != 0 && *opener_of(tid) != tid;
	case SYS_fcntl:
		return r->rsi == F_SETFL;
	case SYS_ioctl:
		return (r->rsi >> 8 & 0xff) == 0x94; /* FICLONE and FICLONERANGE */
	case SYS_splice:
		return false; /* it waits for a pipe, so its caller expects EINTR */
	default:
		return filter_may_hold(number);
	}
}

static void restart_call(pid_t tid)
{
	struct user_regs_struct registers;

	if (ptrace(PTRACE_GETREGS, tid, 0, &registers) == 0 && (long)registers.rax == -ERESTARTSYS &&
	    has_waited_for_guard(tid, &registers)) {
		registers.rax = (unsigned long long)-ERESTARTNOINTR;
		ptrace(PTRACE_SETREGS, tid, 0, &registers);
	}
}

static void handle_stop(pid_t tid, int status)
{
	int event = status >> 16, signal = event == 0 ? WSTOPSIG(status) : 0;
	unsigned long other = 0;

	restart_call(tid);
	if (event != 0 && event != PTRACE_EVENT_STOP && ptrace(PTRACE_GETEVENTMSG, tid, 0, &other) == 0 && event == PTRACE_EVENT_EXEC)
		set_traced((pid_t)other, false);
	/* A new program has no handlers. */
	set_traced(tid, !is_paused && event != PTRACE_EVENT_EXEC);
	if (!is_traced(tid))
		ptrace(PTRACE_DETACH, tid, 0, signal);
	else if (event == PTRACE_EVENT_STOP && WSTOPSIG(status) != SIGTRAP)
		ptrace(PTRACE_LISTEN, tid, 0, 0);
	else
		ptrace(PTRACE_CONT, tid, 0, signal);
}

/* Returns false if no thread is traced. */
static bool handle_events(void)
{
	pid_t tid;
	int status;

	while ((tid = waitpid(-1, &status, __WALL | WNOHANG)) > 0)
		if (WIFSTOPPED(status))
			handle_stop(tid, status);
		else
			set_traced(tid, false);
	return tid == 0;
}

static void interrupt(const void *node, VISIT visit, int depth)
{
	(void)depth;
	if (visit == postorder || visit == leaf)
		ptrace(PTRACE_INTERRUPT, (pid_t)(intptr_t) * (void *const *)node, 0, 0);
}

static void carry_out(pid_t request)
{
	is_paused = request == PAUSE || (is_paused && request != RESUME);
	if (request == PAUSE)
		twalk(traced, interrupt);
	else if (request == RESUME)
		process_for_descendants(keeper, seize_if_it_has_handlers);
	else if (!is_paused)
		seize_process(request);
}

static void *run(void *unused)
{
	struct pollfd sources[3] = {{handlers[1], POLLIN, 0}, {orders[1], POLLIN, 0}, {-1, POLLIN, 0}};
	struct signalfd_siginfo info;
	pid_t tid, order = 0;
	sigset_t children;

	tracer_use_rights(true);
	sigemptyset(&children);
	sigaddset(&children, SIGCHLD);
	sources[2].fd = signalfd(-1, &children, SFD_NONBLOCK | SFD_CLOEXEC);
	for (;;) {
		poll(sources, 3, -1);
		if (sources[0].revents != 0 && recv(handlers[1], &tid, sizeof(tid), 0) > 0) {
			carry_out(tid);
			send(handlers[1], &tid, sizeof(tid), 0);
		}
		if (sources[1].revents != 0 && recv(orders[1], &order, sizeof(order), 0) > 0)
			carry_out(order);
		while (sources[2].revents != 0 && read(sources[2].fd, &info, sizeof(info)) > 0)
			;
		if ((!handle_events() || order != PAUSE) && order != 0) {
			send(orders[1], &order, sizeof(order), 0);
			order = 0;
		}
	}
	return unused;
}

/* A thread that waits for a file server may never stop. The freeze then fails. */
static void await(int channel, pid_t request)
{
	pid_t answer = 0;

	send(channel, &request, sizeof(request), 0);
	while (answer != request && poll(&(struct pollfd){channel, POLLIN, 0}, 1, TIMEOUT_SECONDS * 1000) > 0)
		recv(channel, &answer, sizeof(answer), 0);
}

void tracer_note_handler(pid_t tid, int signal)
{
	if (signal > 0 && signal <= 64 && (BIT(signal) & harmless) == 0 && !is_traced(tid))
		await(handlers[0], tid);
}

void tracer_pause(void)
{
	await(orders[0], PAUSE);
}

void tracer_resume(void)
{
	await(orders[0], RESUME);
}

void tracer_start(pid_t keeper_pid)
{
	pthread_t thread;

	keeper = keeper_pid;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET, 0, handlers) != 0 || socketpair(AF_UNIX, SOCK_SEQPACKET, 0, orders) != 0 ||
	    pthread_create(&thread, NULL, run, NULL) != 0)
		_exit(EX_OSERR);
}
