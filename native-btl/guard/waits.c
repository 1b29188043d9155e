#define _GNU_SOURCE
#include "waits.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include "call_frames.h"
#include "processes.h"
#include "support.h"

/* ERESTARTNOHAND repeats the call, unless a handler runs first. */
enum { ERESTARTNOHAND = 514, NR_EPOLL_PWAIT2 = 441, RED_ZONE_BYTES = 128, SAMPLES = 4096, CODE_SEGMENT_64 = 0x33 };

/* The sleeps of threads, by their ids modulo the size. The count of switches identifies a sleep. */
static struct sleep {
	pid_t tid;
	long long switches;
	int64_t since_nanos;
} sleeps[SAMPLES];

static long long switches_of(pid_t tid)
{
	return process_number(tid, "status", "voluntary_ctxt_switches:", 10);
}

void waits_sample(pid_t tid)
{
	struct sleep *sleep = &sleeps[tid % SAMPLES];
	long long switches = switches_of(tid);

	if ((sleep->tid != tid || sleep->switches != switches) && process_number(tid, "status", "State:\tS", 10) == 0)
		*sleep = (struct sleep){tid, switches, clock_nanos(CLOCK_MONOTONIC)};
}

/* The stop counts as one switch, and so does the next sleep. */
static int64_t take_rest(pid_t tid, int64_t timeout_nanos)
{
	struct sleep *sleep = &sleeps[tid % SAMPLES];
	long long switches = switches_of(tid);
	int64_t now = clock_nanos(CLOCK_MONOTONIC);
	int64_t waited = sleep->tid == tid && sleep->switches + 1 == switches ? now - sleep->since_nanos : 0;

	/* Timeouts may have whole milliseconds, so the fraction counts for the next sleep. */
	*sleep = (struct sleep){tid, switches + 1, now - waited % MILLI_NANOS};
	waited -= waited % MILLI_NANOS;
	return waited < timeout_nanos ? timeout_nanos - waited : 0;
}

static bool has_bit(pid_t tid, const char *key, int signal)
{
	return ((uint64_t)process_number(tid, "status", key, 16) >> (signal - 1) & 1) != 0;
}

static bool is_ignored(pid_t tid, int signal)
{
	bool is_by_default = signal == SIGCHLD || signal == SIGURG || signal == SIGWINCH;

	return is_by_default ? !has_bit(tid, "SigCgt:", signal) : has_bit(tid, "SigIgn:", signal);
}

/* Only other code may expect that the register of an argument keeps its value. */
static bool is_in_c_library(pid_t tid, unsigned long long address)
{
	unsigned long long start, end = 0;
	char *line = NULL;
	size_t size_bytes = 0;
	bool is_found = false;
	FILE *maps = process_open_text(tid, "maps");

	if (maps == NULL)
		return false;
	while (end <= address && getline(&line, &size_bytes, maps) > 0 && sscanf(line, "%llx-%llx", &start, &end) == 2)
		is_found = strstr(line, "/libc.") != NULL || strstr(line, "/libc-") != NULL || strstr(line, "/ld-musl") != NULL;
	free(line);
	fclose(maps);
	return is_found;
}

static bool shorten_millis(pid_t tid, struct user_regs_struct *r)
{
	if ((int)r->r10 < 0)
		return true;
	r->r10 = (unsigned long long)(take_rest(tid, (int)r->r10 * MILLI_NANOS) / MILLI_NANOS);
	return true;
}

/* The program's own timeout must stay, so the rest goes onto the free part of its stack. */
static bool shorten_timespec(pid_t tid, const struct user_regs_struct *r, unsigned long long *argument)
{
	struct timespec timeout;
	struct iovec local = {&timeout, sizeof(timeout)}, remote = {(void *)*argument, sizeof(timeout)};
	int64_t rest;

	if (*argument == 0)
		return true;
	if (process_vm_readv(tid, &local, 1, &remote, 1, 0) != sizeof(timeout))
		return false;
	if (timeout.tv_sec > INT32_MAX)
		return true;
	rest = take_rest(tid, nanos_of(timeout));
	timeout = (struct timespec){rest / SECOND_NANOS, rest % SECOND_NANOS};
	*argument = r->rsp - RED_ZONE_BYTES - sizeof(timeout);
	remote.iov_base = (void *)*argument;
	return process_vm_writev(tid, &local, 1, &remote, 1, 0) == sizeof(timeout);
}

/* signal(7) lists the calls that fail with EINTR without a handler. The timeout of a socket starts again. */
static bool prepare_repeat(pid_t tid, struct user_regs_struct *r)
{
	switch (r->orig_rax) {
	case SYS_epoll_wait:
	case SYS_epoll_pwait:
		return shorten_millis(tid, r);
	case NR_EPOLL_PWAIT2:
	case SYS_semtimedop:
		return shorten_timespec(tid, r, &r->r10);
	case SYS_rt_sigtimedwait:
		return shorten_timespec(tid, r, &r->rdx);
	case SYS_semop:
	case SYS_accept:
	case SYS_accept4:
	case SYS_connect:
	case SYS_read:
	case SYS_readv:
	case SYS_recvfrom:
	case SYS_recvmsg:
	case SYS_recvmmsg:
	case SYS_write:
	case SYS_writev:
	case SYS_sendto:
	case SYS_sendmsg:
	case SYS_sendmmsg:
		return true;
	default:
		return false;
	}
}

/* Only a fatal signal interrupts a write to a regular file. */
static bool waits_for_room(pid_t tid, int fd)
{
	char link[64];
	struct statx status;

	snprintf(link, sizeof(link), "/proc/%d/fd/%d", (int)tid, fd);
	return statx(AT_FDCWD, link, AT_STATX_DONT_SYNC, STATX_TYPE, &status) == 0 && !S_ISREG(status.stx_mode) &&
	       (descriptor_number(tid, fd, "flags:", 8) & O_NONBLOCK) == 0;
}

/* rcx has the return address of the call. If the kernel is about to repeat the call, rip is lower, and rax has its number. */
static bool is_short_write(const struct user_regs_struct *r)
{
	return (r->orig_rax == SYS_write || r->orig_rax == SYS_sendto) && r->rip == r->rcx && (long)r->rax > 0 && r->rax < r->rdx;
}

static bool prepare_rest(pid_t tid, struct user_regs_struct *r)
{
	r->rsi += r->rax;
	r->rdx -= r->rax;
	return waits_for_room(tid, (int)r->rdi);
}

bool waits_continue(pid_t tid, int signal, const struct user_regs_struct *stopped)
{
	struct user_regs_struct next = *stopped;
	bool is_short = is_short_write(stopped), has_same_arguments;

	if (stopped->cs != CODE_SEGMENT_64 || !(is_short || (long)stopped->rax == -EINTR) || (signal != 0 && !is_ignored(tid, signal)))
		return false;
	if (!(is_short ? prepare_rest(tid, &next) : prepare_repeat(tid, &next)))
		return false;
	has_same_arguments = memcmp(&next, stopped, sizeof(next)) == 0;
	next.rax = (unsigned long long)-ERESTARTNOHAND;
	if (is_short || !(has_same_arguments || is_in_c_library(tid, next.rip)))
		return call_frames_enter(tid, stopped, &next);
	ptrace(PTRACE_SETREGS, tid, 0, &next);
	return false;
}
