#define _GNU_SOURCE
#include "guard.h"

#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sysexits.h>
#include <unistd.h>

#include "batches.h"
#include "caches.h"
#include "call_source.h"
#include "calls.h"
#include "changes.h"
#include "file_systems.h"
#include "first_guard.h"
#include "forwarding.h"
#include "holders.h"
#include "keeper_watch.h"
#include "large_files.h"
#include "lease.h"
#include "left_directories.h"
#include "processes.h"
#include "running_calls.h"
#include "support.h"
#include "target.h"
#include "tracer.h"
#include "undo_log.h"
#include "writes.h"

enum { FIXED_WORDS = 8, ORDER_BYTES = 4200, EXIT_CODE_FIELD = 52 };

/* The pauses between two checks of the files. A check may take 1 % of a CPU, and 5 % of the time of waiting calls. */
enum { MIN_PAUSE_MILLIS = 20, UNDECIDED_PAUSE_MILLIS = 80, IDLE_PAUSE_MILLIS = 500, MAX_PAUSE_MILLIS = 30000 };
enum { PAUSE_PER_CPU_TIME = 100, PAUSE_PER_DELAY = 20 };

/* A shutdown may signal the job before the guard. After the job's end, the guard waits this long for its own signal. */
enum { AFTER_SUCCESS_MILLIS = 30, AFTER_FAILURE_MILLIS = 1000 };

/* SECCOMP_IOCTL_NOTIF_SET_FLAGS and SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP of Linux 6.6. */
#define SET_FLAGS _IOW('!', 4, uint64_t)
#define SYNC_WAKE_UP 1UL

static const char *directory;
static int64_t copy_limit;
static struct guard_state *state;
static const struct lease *lease;
static pid_t keeper, first_pid;
static int first_process = -1, stop_signals, position, part_count;
static bool has_started, has_ended, defers_end;

static bool await_input(int fd, int64_t timeout_millis)
{
	return poll(&(struct pollfd){fd, POLLIN, 0}, 1, (int)MAX(0, timeout_millis)) > 0;
}

/* Returns whether the call may concern a file. */
static bool serve_call(void)
{
	struct seccomp_notif_resp answer = {.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
	struct seccomp_notif call;

	if (!call_source_take(&call))
		return false;
	answer.id = call.id;
	pthread_mutex_lock(&changes_lock);
	do {
		if (has_started)
			calls_prepare(&call, &answer);
		undo_log_sync();
	} while (changes->must_repeat());
	running_calls_end_waiting();
	ioctl(GUARD_LISTENER, SECCOMP_IOCTL_NOTIF_SEND, &answer);
	pthread_mutex_unlock(&changes_lock);
	return call.data.nr != SYS_rt_sigaction;
}

/* Returns the min pause before the next check, in milliseconds. */
static int64_t check_files(bool *is_undecided)
{
	int64_t start, used = clock_nanos(CLOCK_THREAD_CPUTIME_ID);

	pthread_mutex_lock(&changes_lock);
	start = now_millis();
	*is_undecided = changes->check();
	undo_log_sync();
	pthread_mutex_unlock(&changes_lock);
	used = (clock_nanos(CLOCK_THREAD_CPUTIME_ID) - used) * PAUSE_PER_CPU_TIME / MILLI_NANOS;
	return MIN(MAX_PAUSE_MILLIS, MAX(used, await_input(call_source_descriptor(), 0) ? (now_millis() - start) * PAUSE_PER_DELAY : 0));
}

static void end_batch(void)
{
	pthread_mutex_lock(&changes_lock);
	batch_end();
	undo_log_sync();
	pthread_mutex_unlock(&changes_lock);
}

/* A check follows each call soon. Without calls, the pauses grow. */
static void *serve_calls(void *unused)
{
	int64_t pause = MIN_PAUSE_MILLIS, due = 0, allowed = 0;

	for (;;) {
		if (await_input(call_source_descriptor(), MIN(MAX(due, allowed), batch_end_millis()) - now_millis()) && serve_call()) {
			pause = MIN_PAUSE_MILLIS;
			due = MIN(due, now_millis() + pause);
		}
		if (now_millis() >= batch_end_millis())
			end_batch();
		if (now_millis() >= MAX(due, allowed)) {
			bool is_undecided;
			int64_t min_pause = check_files(&is_undecided);

			/* Unused time is saved for a short burst of checks. */
			allowed = MAX(allowed, now_millis() - IDLE_PAUSE_MILLIS) + min_pause;
			pause = MIN(2 * pause, IDLE_PAUSE_MILLIS);
			due = now_millis() + (is_undecided ? MIN(pause, UNDECIDED_PAUSE_MILLIS) : pause);
		}
	}
	return unused;
}

/* The job must be frozen. The previous log covers what its open files can overwrite, so the pause need not wait for the disk. */
static void begin_log(const char *number)
{
	left_directories_read(directory, number);
	changes->begin(directory, number, copy_limit);
	process_for_descendants(keeper, calls_prepare_open_files);
}

/* The kernel reports an error only once, but it must fail the next checkpoint. Returns false for such an error. */
static bool sync_files(bool commits)
{
	static _Atomic int error;
	int result = file_systems_sync();

	error = result != 0 ? result : error;
	if (error == 0 || !commits)
		return true;
	snprintf(state->cause, sizeof(state->cause), "the job's files cannot be written to their storage: %s", strerror(error));
	error = 0;
	return false;
}

static bool sync_part(void)
{
	sync_files(false);
	return keeper_is_alive();
}

/* A rollback on NFS needs the proof that no late write of a surviving node can arrive. */
static __attribute__((noreturn)) void end(void)
{
	await_input(GUARD_KEEPER, INT32_MAX);
	state->has_synced_end = part_count > 1 && state->is_protected && file_systems_sync() == 0;
	_exit(EXIT_SUCCESS);
}

/* Guard.java describes the orders. Returns whether the undo log is whole. */
static bool carry_out(const char *verb, const char *argument)
{
	bool is_whole;

	if (strcmp(verb, "pause") == 0)
		tracer_pause();
	if (strcmp(verb, "resume") == 0)
		tracer_resume();
	if (strcmp(verb, "sync") == 0) {
		if (!sync_files(strcmp(argument, "commit") == 0))
			return false;
		lease->confirm();
	}
	if (strcmp(verb, "follow") == 0 && (position == 0 || !first_guard_join(argument)))
		return false;
	if (strcmp(verb, "watch") == 0 && first_process < 0) {
		call_source_release_orphans();
		first_pid = atoi(argument);
		first_process = (int)syscall(SYS_pidfd_open, first_pid, 0);
	}
	pthread_mutex_lock(&changes_lock);
	has_started = first_process >= 0; /* until then, the runtime builds the job */
	if (strcmp(verb, "pause") == 0)
		writes_pause();
	if (strcmp(verb, "resume") == 0)
		writes_resume();
	if (strcmp(verb, "ignore") == 0)
		target_ignore(argument);
	defers_end |= strcmp(verb, "defer") == 0;
	if (strcmp(verb, "follow") == 0)
		forwarding_settle();
	if (strcmp(verb, "begin") == 0 && !has_ended)
		begin_log(argument);
	if (strcmp(verb, "sync") == 0 || strcmp(verb, "protect") == 0)
		undo_log_sync();
	if (strcmp(verb, "protect") == 0 && changes->is_whole() && !has_ended && !lease->protect())
		undo_log_give_up("it waits for a common checkpoint of its parts");
	if (strcmp(verb, "protect") == 0 && undo_log_is_whole())
		large_files_update();
	if (strcmp(verb, "withdraw") == 0)
		undo_log_give_up("%s", argument);
	is_whole = changes->is_whole() && !has_ended;
	pthread_mutex_unlock(&changes_lock);
	return is_whole;
}

/* An order is "NUMBER VERB ARGUMENT", and its answer is "NUMBER 0" or "NUMBER 1". */
static void serve_order(void)
{
	char order[ORDER_BYTES] = "", verb[16];
	long long number;
	int start = 0;

	if (recv(GUARD_ORDERS, order, sizeof(order) - 1, 0) > 0 && sscanf(order, "%lld %15s %n", &number, verb, &start) == 2) {
		bool is_whole = carry_out(verb, order + start);

		send(GUARD_ORDERS, order, (size_t)snprintf(order, sizeof(order), "%lld %d", number, is_whole), MSG_DONTWAIT);
	}
}

/*
 * A shutdown sends SIGTERM to all processes, but `fulcrum kill` and Slurm spare the guard. The job then counts as crashed,
 * whatever it makes of its own signal.
 */
static void end_at_shutdown(int timeout_millis)
{
	struct signalfd_siginfo signal;

	if (await_input(stop_signals, timeout_millis) && read(stop_signals, &signal, sizeof(signal)) > 0 && signal.ssi_uid == 0 &&
	    lease->abandon())
		end();
}

/* The results must be on the disks before the job counts as ended. */
static void finish(void)
{
	int64_t quiet_end = now_millis() + (thread_stat_field(first_pid, EXIT_CODE_FIELD) == 0 ? AFTER_SUCCESS_MILLIS : AFTER_FAILURE_MILLIS);

	sync_files(false);
	end_at_shutdown(state->is_protected && !defers_end ? (int)(quiet_end - now_millis()) : 0);
	if (!keeper_is_alive())
		end();
	lease->sync_parts();
	pthread_mutex_lock(&changes_lock);
	if (!defers_end)
		undo_log_give_up("it has ended");
	pthread_mutex_unlock(&changes_lock);
	has_ended = true;
}

static const char *next_word(char **words)
{
	const char *word = *words;

	*words += strlen(word) + 1;
	return word;
}

void guard_run(char *words, long count)
{
	struct pollfd sources[] = {{GUARD_KEEPER, POLLIN, 0}, {GUARD_ORDERS, POLLIN, 0}, {-1, POLLIN, 0}, {-1, POLLIN, 0}};
	const char *lease_name, *first_address;
	long lease_millis;
	sigset_t all, stop;

	close(0);
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	sigemptyset(&stop);
	sigaddset(&stop, SIGTERM);
	sources[3].fd = stop_signals = signalfd(-1, &stop, SFD_CLOEXEC);
	prctl(PR_SET_NAME, "fulcrum-guard");
	umask(0);
	process_use_rights(false);
	ioctl(GUARD_LISTENER, SET_FLAGS, SYNC_WAKE_UP);
	state = mmap(NULL, sizeof(*state), PROT_READ | PROT_WRITE, MAP_SHARED, GUARD_STATE, 0);
	/* The file of an earlier release is shorter. */
	if (state == MAP_FAILED || ftruncate(GUARD_STATE, sizeof(*state)) != 0 || count < FIXED_WORDS)
		_exit(EX_OSERR);
	call_source_start(state);
	keeper = atoi(next_word(&words));
	directory = next_word(&words);
	lease_name = next_word(&words);
	lease_millis = atol(next_word(&words));
	copy_limit = atoll(next_word(&words));
	position = atoi(next_word(&words));
	part_count = atoi(next_word(&words));
	first_address = next_word(&words);
	while (count-- > FIXED_WORDS)
		target_ignore(next_word(&words));
	keeper_watch_start(keeper, end);
	holders_start(keeper);
	if (part_count > 1)
		caches_enable();
	lease = position == 0 ? &own_lease : &following_lease;
	undo_log_start(lease->withdraw);
	if (position == 0) {
		lease_start(directory, lease_name, lease_millis, part_count, state);
	} else {
		changes = &forwarding;
		first_guard_start(first_address, position, lease_millis, state, sync_part);
	}
	/* The log of a killed guard has a gap from now on, so no call may continue while another node could restart the job. */
	if (state->deadline_nanos != 0)
		undo_log_give_up("its guard was killed");
	tracer_start(keeper);
	process_for_descendants(keeper, call_source_note_process);
	start_thread(serve_calls, NULL);
	while (sources[0].revents == 0) {
		sources[2].fd = has_ended ? -1 : first_process;
		poll(sources, 4, -1);
		end_at_shutdown(0);
		/* The kernel takes the memory of a keeper that ends, and then kills the job. Such a job must restart. */
		if (sources[2].revents != 0 && !keeper_is_alive())
			break;
		if (sources[2].revents != 0)
			finish();
		if (sources[1].revents != 0)
			serve_order();
	}
	end();
}
