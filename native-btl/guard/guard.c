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
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sysexits.h>
#include <unistd.h>

#include "calls.h"
#include "changes.h"
#include "lease.h"
#include "processes.h"
#include "target.h"
#include "tracer.h"
#include "undo_log.h"

enum { FIXED_WORDS = 5, ORDER_BYTES = 4200 };

/* SECCOMP_IOCTL_NOTIF_SET_FLAGS and SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP of Linux 6.6. */
#define SET_FLAGS _IOW('!', 4, uint64_t)
#define SYNC_WAKE_UP 1UL

/* Protects the undo log, and all that decides about its records. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static const char *directory;
static int64_t copy_limit;
static pid_t keeper;
static int first_process = -1;
static bool has_started, has_ended, defers_end;

static void *serve_calls(void *unused)
{
	for (;;) {
		struct seccomp_notif call = {0};

		if (ioctl(GUARD_LISTENER, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) {
			poll(&(struct pollfd){GUARD_LISTENER, POLLIN, 0}, 1, -1);
			continue;
		}
		pthread_mutex_lock(&lock);
		if (has_started)
			calls_prepare(&call);
		undo_log_sync();
		ioctl(GUARD_LISTENER, SECCOMP_IOCTL_NOTIF_SEND,
		      &(struct seccomp_notif_resp){.id = call.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE});
		pthread_mutex_unlock(&lock);
	}
	return unused;
}

/* The job must be frozen. The previous log covers what its open files can overwrite, so the pause need not wait for the disk. */
static void begin_log(const char *number)
{
	changes_begin(copy_limit);
	undo_log_begin(directory, number);
	process_for_descendants(keeper, calls_prepare_open_files);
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
		target_sync();
		lease_confirm();
	}
	if (strcmp(verb, "watch") == 0 && first_process < 0)
		first_process = (int)syscall(SYS_pidfd_open, atoi(argument), 0);
	pthread_mutex_lock(&lock);
	has_started = first_process >= 0; /* until then, the runtime builds the job */
	if (strcmp(verb, "ignore") == 0)
		target_ignore(argument);
	defers_end |= strcmp(verb, "defer") == 0;
	if (strcmp(verb, "begin") == 0 && !has_ended)
		begin_log(argument);
	if (strcmp(verb, "sync") == 0 || strcmp(verb, "protect") == 0)
		undo_log_sync();
	if (strcmp(verb, "protect") == 0 && undo_log_is_whole() && !has_ended)
		lease_protect();
	if (strcmp(verb, "withdraw") == 0)
		undo_log_give_up("%s", argument);
	is_whole = undo_log_is_whole() && !has_ended;
	pthread_mutex_unlock(&lock);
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

/* The results must be on the disks before the job counts as ended. */
static void finish(void)
{
	target_sync();
	pthread_mutex_lock(&lock);
	if (!defers_end)
		undo_log_give_up("it has ended");
	pthread_mutex_unlock(&lock);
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
	struct pollfd sources[] = {{GUARD_KEEPER, POLLIN, 0}, {GUARD_ORDERS, POLLIN, 0}, {-1, POLLIN, 0}};
	struct guard_state *state;
	const char *lease;
	pthread_t thread;
	sigset_t all;

	close(0);
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	prctl(PR_SET_NAME, "fulcrum-guard");
	umask(0);
	tracer_use_rights(false);
	ioctl(GUARD_LISTENER, SET_FLAGS, SYNC_WAKE_UP);
	state = mmap(NULL, sizeof(*state), PROT_READ | PROT_WRITE, MAP_SHARED, GUARD_STATE, 0);
	if (state == MAP_FAILED || count < FIXED_WORDS)
		_exit(EX_OSERR);
	keeper = atoi(next_word(&words));
	directory = next_word(&words);
	lease = next_word(&words);
	lease_start(directory, lease, atol(next_word(&words)), state);
	copy_limit = atoll(next_word(&words));
	while (count-- > FIXED_WORDS)
		target_ignore(next_word(&words));
	tracer_start(keeper);
	if (pthread_create(&thread, NULL, serve_calls, NULL) != 0)
		_exit(EX_OSERR);
	while (sources[0].revents == 0) {
		sources[2].fd = has_ended ? -1 : first_process;
		poll(sources, 3, -1);
		/* The kernel takes the memory of a keeper that ends, and then kills the job. Such a job must restart. */
		if (sources[2].revents != 0 && !process_has_memory(keeper))
			break;
		if (sources[2].revents != 0)
			finish();
		if (sources[1].revents != 0)
			serve_order();
	}
	_exit(EXIT_SUCCESS);
}
