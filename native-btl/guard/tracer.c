#define _GNU_SOURCE
#include "tracer.h"

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <search.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/ptrace.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include "call_frames.h"
#include "filter.h"
#include "processes.h"
#include "support.h"
#include "waits.h"

enum { ERESTARTSYS = 512, TIMEOUT_SECONDS = 5, SAMPLE_MILLIS = 250, SLEEP_PER_SAMPLING = 500 };

/* The requests. A thread's id means its process, and with the bit RELEASE only that thread. */
enum { PAUSE = -1, RESUME = -2, END_HOLD = -3, RELEASE = 1 << 30, HOLD = 1 << 29 };
enum { HOLD_POLL_MICROS = 100, HOLD_TIMEOUT_MILLIS = 100 };
enum { OPTIONS = PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD };

#define BIT(signal) (1ULL << ((signal) - 1))

/* The C library uses SA_RESTART for 32 and 33. */
static const uint64_t harmless = FILTER_OWN_SIGNALS >> 1 | BIT(32) | BIT(33);

/* One socket pair for each thread that asks. */
static int handlers[2], orders[2];

/* The threads that have last opened a named pipe, by their ids modulo the size. */
static _Atomic pid_t pipe_openers[1024];
static _Atomic pid_t tracer_tid;
static pid_t keeper;
static bool is_paused = true;

/* The threads that are released at their next stops. */
static void *leaving;

/* The threads that are traced only for a hold. They are released at their next stops, unless a handler comes first. */
static void *borrowed;

/* The traced threads. The other threads of the guard only search here. */
static void *traced;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static bool is_traced(pid_t tid)
{
	bool is_found;

	pthread_mutex_lock(&lock);
	is_found = tfind((void *)(intptr_t)tid, &traced, compare_numbers) != NULL;
	pthread_mutex_unlock(&lock);
	return is_found;
}

static void set_traced(pid_t tid, bool is_now)
{
	pthread_mutex_lock(&lock);
	if (is_now)
		tsearch((void *)(intptr_t)tid, &traced, compare_numbers);
	else
		tdelete((void *)(intptr_t)tid, &traced, compare_numbers);
	pthread_mutex_unlock(&lock);
}

static bool take(void **threads, pid_t tid)
{
	return tdelete((void *)(intptr_t)tid, threads, compare_numbers) != NULL;
}

static int newly_traced;

static void seize_thread(pid_t pid, int tid)
{
	(void)pid;
	if (take(&borrowed, tid) || (!is_traced(tid) && ptrace(PTRACE_SEIZE, tid, 0, OPTIONS) == 0)) {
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

	if (caught != -1 && ((uint64_t)caught & ~harmless) != 0 && !process_is_helper(pid) && !process_serves_image(pid))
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

/* `is_of_tracing` is false for a stop that would also happen without a tracer. Returns true if the thread runs again. */
static bool restart_call(pid_t tid, int signal, bool is_of_tracing)
{
	struct user_regs_struct registers;

	if (ptrace(PTRACE_GETREGS, tid, 0, &registers) != 0)
		return false;
	if ((long)registers.rax != -ERESTARTSYS || !has_waited_for_guard(tid, &registers))
		return is_of_tracing && waits_continue(tid, signal, &registers);
	registers.rax = (unsigned long long)-ERESTARTNOINTR;
	ptrace(PTRACE_SETREGS, tid, 0, &registers);
	return false;
}

static bool take_leaving(pid_t tid)
{
	bool was_borrowed = take(&borrowed, tid);

	return take(&leaving, tid) || was_borrowed;
}

static void handle_stop(pid_t tid, int status)
{
	bool is_call_stop = WSTOPSIG(status) == (SIGTRAP | 0x80); /* the mapping of the finish code has failed */
	int event = status >> 16, signal = event == 0 && !is_call_stop ? WSTOPSIG(status) : 0;
	bool is_group_stop = event == PTRACE_EVENT_STOP && WSTOPSIG(status) != SIGTRAP;
	unsigned long other = 0;

	if (!is_call_stop && restart_call(tid, signal, !is_group_stop))
		return;
	if (event != 0 && event != PTRACE_EVENT_STOP && ptrace(PTRACE_GETEVENTMSG, tid, 0, &other) == 0 && event == PTRACE_EVENT_EXEC)
		set_traced((pid_t)other, false);
	/* A new program has no handlers. */
	if (take_leaving(tid) || is_paused || event == PTRACE_EVENT_EXEC) {
		/* The thread's next call must find it released, and a tracer of the job must not come too early. */
		pthread_mutex_lock(&lock);
		ptrace(PTRACE_DETACH, tid, 0, signal);
		tdelete((void *)(intptr_t)tid, &traced, compare_numbers);
		pthread_mutex_unlock(&lock);
	} else {
		set_traced(tid, true);
		ptrace(is_group_stop ? PTRACE_LISTEN : PTRACE_CONT, tid, 0, signal);
	}
}

/* Returns false if no thread is traced. */
static bool handle_events(void)
{
	pid_t tid;
	int status;

	while ((tid = waitpid(-1, &status, __WALL | WNOHANG)) > 0) {
		if (call_frames_handle(tid, status))
			continue;
		if (WIFSTOPPED(status)) {
			handle_stop(tid, status);
		} else {
			take_leaving(tid);
			set_traced(tid, false);
		}
	}
	return tid == 0;
}

static void visit_thread(const void *node, VISIT visit, void *action)
{
	if (visit == postorder || visit == leaf)
		(*(void (**)(pid_t))action)((pid_t)(intptr_t) * (void *const *)node);
}

static void for_traced(void (*action)(pid_t tid))
{
	twalk_r(traced, visit_thread, &action);
}

static void interrupt(pid_t tid)
{
	ptrace(PTRACE_INTERRUPT, tid, 0, 0);
}

/* The kernel repeats a call only if a stop is pending. So a thread that cannot be interrupted must not count as traced. */
static void release(pid_t tid)
{
	if (ptrace(PTRACE_INTERRUPT, tid, 0, 0) == 0)
		require(tsearch((void *)(intptr_t)tid, &leaving, compare_numbers));
	else
		set_traced(tid, false);
}

/* Returns the milliseconds until the next samples. */
static int sample_if_due(void)
{
	static int64_t due_nanos;
	int64_t now = clock_nanos(CLOCK_MONOTONIC);

	if (now >= due_nanos) {
		int64_t used = clock_nanos(CLOCK_THREAD_CPUTIME_ID);

		for_traced(waits_sample);
		due_nanos = now + MAX(SAMPLE_MILLIS * MILLI_NANOS, SLEEP_PER_SAMPLING * (clock_nanos(CLOCK_THREAD_CPUTIME_ID) - used));
	}
	return traced == NULL ? -1 : (int)((due_nanos - now) / MILLI_NANOS) + 1;
}

static bool is_holding, stays_traced, has_untraced_thread, has_running_thread;
static _Atomic pid_t held_tid;

/* An interrupted thread that sleeps will stop before it leaves the kernel. */
static void hold_thread(pid_t pid, int tid)
{
	(void)pid;
	if (ptrace(PTRACE_INTERRUPT, tid, 0, 0) == 0 && !stays_traced) {
		set_traced(tid, false);
		require(tsearch((void *)(intptr_t)tid, &borrowed, compare_numbers));
	}
	has_untraced_thread |= process_number(tid, "status", "TracerPid:", 10) != tracer_tid;
}

static void check_running(pid_t pid, int tid)
{
	(void)pid;
	has_running_thread |= process_number(tid, "status", "State:\tR", 10) == 0;
}

static bool hold(pid_t tid)
{
	int64_t end_nanos = clock_nanos(CLOCK_MONOTONIC) + HOLD_TIMEOUT_MILLIS * MILLI_NANOS;

	if (process_number(tid, "status", "Threads:", 10) == 1)
		return true;
	stays_traced = is_traced(tid);
	has_untraced_thread = false;
	seize_process(tid);
	if (!process_for_each(tid, "task", hold_thread) || has_untraced_thread)
		return false;
	do {
		usleep(HOLD_POLL_MICROS);
		has_running_thread = false;
		process_for_each(tid, "task", check_running);
	} while (has_running_thread && clock_nanos(CLOCK_MONOTONIC) < end_nanos);
	return !has_running_thread;
}

static void carry_out(pid_t request)
{
	is_holding = request > 0 && (request & HOLD) != 0;
	is_paused = request == PAUSE || (is_paused && request != RESUME);
	if (request == PAUSE)
		for_traced(interrupt);
	else if (request == RESUME)
		process_for_descendants(keeper, seize_if_it_has_handlers);
	else if (is_holding || request == END_HOLD)
		held_tid = is_holding && !is_paused && hold(request & ~HOLD) ? request & ~HOLD : 0;
	else if ((request & RELEASE) != 0)
		release(request & ~RELEASE);
	else if (!is_paused)
		seize_process(request);
}

static void *run(void *unused)
{
	struct pollfd sources[3] = {{handlers[1], POLLIN, 0}, {orders[1], POLLIN, 0}, {-1, POLLIN, 0}};
	struct signalfd_siginfo info;
	pid_t tid, order = 0;
	sigset_t children;

	tracer_tid = gettid();
	process_use_rights(true);
	sigemptyset(&children);
	sigaddset(&children, SIGCHLD);
	sources[2].fd = signalfd(-1, &children, SFD_NONBLOCK | SFD_CLOEXEC);
	for (;;) {
		poll(sources, 3, sample_if_due());
		while ((sources[0].revents != 0 || is_holding) && recv(handlers[1], &tid, sizeof(tid), 0) > 0) {
			sources[0].revents = 0;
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

bool tracer_release_soon(pid_t tid)
{
	if (is_traced(tid))
		await(handlers[0], tid | RELEASE);
	return is_traced(tid);
}

static pid_t wanted_inner_tid;

/* A new child is traced before its first stop has made it known. */
static void release_if_wanted(pid_t pid, int tid)
{
	(void)pid;
	if (thread_inner_id(tid) != wanted_inner_tid)
		return;
	await(handlers[0], tid | RELEASE);
	for (int millis = 0; millis < TIMEOUT_SECONDS * 1000 && process_number(tid, "status", "TracerPid:", 10) == tracer_tid; millis++)
		usleep(1000);
}

static void release_wanted_threads(pid_t pid)
{
	process_for_each(pid, "task", release_if_wanted);
}

void tracer_release_inner(pid_t inner_tid)
{
	wanted_inner_tid = inner_tid;
	process_for_descendants(keeper, release_wanted_threads);
}

bool tracer_hold(pid_t tid)
{
	await(handlers[0], tid | HOLD);
	return held_tid == tid;
}

void tracer_end_hold(void)
{
	await(handlers[0], END_HOLD);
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
