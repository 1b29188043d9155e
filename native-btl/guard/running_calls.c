#define _GNU_SOURCE
#include "running_calls.h"

#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>

#include "part_set.h"
#include "processes.h"
#include "support.h"

/* The kernel estimates the time in user mode, so one tick proves nothing. */
enum { ANY_WRITE = -2, USER_TIME_FIELD = 14, PROVING_TICKS = 3, BUCKETS = 256 };

static struct call {
	struct call *next;
	pid_t tid;
	int position; /* of the part; only a call of part 0 has a thread */
	long number;
	long long user_ticks; /* when the thread was first found running; -1 before that */
	int *counter;
	int64_t until_millis; /* further calls of this kind may begin unseen before that time */
} *calls[BUCKETS];

/* The requests of a further part are calls without a thread. Their numbers ascend. */
static struct part {
	struct call *calls;
	long last_number, oldest_running;
} parts[MAX_PARTS];

static int waiting_position;
static bool is_waiting_in_pause;
static pid_t waiting_tid;
static long waiting_number;
static int *writes_counter;

static void add_to(struct call **list, pid_t tid, int position, long number, int *counter)
{
	struct call *call = require(malloc(sizeof(*call)));

	*call = (struct call){*list, tid, position, number, -1, counter, 0};
	*list = call;
	++*counter;
}

static void add(pid_t tid, long number, int *counter)
{
	add_to(&calls[tid % BUCKETS], tid, 0, number, counter);
}

static void remove_if(struct call **link, bool (*has_returned)(struct call *call))
{
	for (struct call *call; (call = *link) != NULL;)
		if (has_returned(call)) {
			*link = call->next;
			--*call->counter;
			free(call);
		} else {
			link = &call->next;
		}
}

static bool may_repeat(const struct call *call)
{
	return call->until_millis != 0 && call->until_millis >= now_millis();
}

static bool is_of_waiting_thread(struct call *call)
{
	return call->tid == waiting_tid && !may_repeat(call);
}

void running_calls_begin(pid_t tid, long number)
{
	waiting_tid = tid;
	waiting_number = number;
	remove_if(&calls[tid % BUCKETS], is_of_waiting_thread);
}

void running_calls_begin_of_part(int position, uint64_t number, bool is_paused)
{
	waiting_tid = 0;
	waiting_position = position;
	is_waiting_in_pause = is_paused;
	parts[position].last_number = (long)number;
}

static bool is_reported(struct call *call)
{
	return call->number < parts[call->position].oldest_running;
}

void running_calls_end_of_part(int position, uint64_t number)
{
	parts[position].oldest_running = (long)number;
	remove_if(&parts[position].calls, is_reported);
}

void running_calls_end_waiting(void)
{
	waiting_tid = 0;
	waiting_position = 0;
}

int running_calls_position(void)
{
	return waiting_position;
}

static void count_part(int position, int *counter)
{
	add_to(&parts[position].calls, 0, position, parts[position].last_number, counter);
}

void running_calls_count_parts(int *counter)
{
	for (int position = 1; position < MAX_PARTS; position++)
		if (parts[position].last_number > 0 && parts[position].last_number >= parts[position].oldest_running)
			count_part(position, counter);
}

bool running_calls_has_waiting(void)
{
	return waiting_position != 0 ? !is_waiting_in_pause : waiting_tid != 0;
}

void running_calls_count(int *counter)
{
	if (waiting_position != 0)
		count_part(waiting_position, counter);
	else if (waiting_tid != 0)
		add(waiting_tid, waiting_number, counter);
}

void running_calls_prolong(int millis)
{
	calls[waiting_tid % BUCKETS]->until_millis = now_millis() + millis;
}

static void add_write(pid_t pid, int tid)
{
	(void)pid;
	add(tid, ANY_WRITE, writes_counter);
}

void running_calls_count_writes(pid_t pid, int *counter)
{
	writes_counter = counter;
	process_for_each(pid, "task", add_write);
}

static bool is_write(long number)
{
	return number == SYS_write || number == SYS_writev || number == SYS_sendfile || number == SYS_splice ||
	       number == SYS_copy_file_range;
}

/* /proc shows the call of a sleeping thread. A running thread has left its call when it has used time in user mode. */
static bool has_left_call(struct call *call)
{
	char text[32];
	long long ticks;

	if (may_repeat(call))
		return false;
	if (!process_read(call->tid, "syscall", text, sizeof(text))) {
		if (!process_has_memory(call->tid))
			return true;
	} else if (strncmp(text, "running", strlen("running")) != 0) {
		return call->number == ANY_WRITE ? !is_write(atol(text)) : atol(text) != call->number;
	}
	ticks = thread_stat_field(call->tid, USER_TIME_FIELD);
	if (call->user_ticks < 0)
		call->user_ticks = ticks;
	return ticks >= call->user_ticks + PROVING_TICKS;
}

void running_calls_update(void)
{
	waiting_tid = 0;
	process_use_rights(true);
	for (int i = 0; i < BUCKETS; i++)
		remove_if(&calls[i], has_left_call);
	process_use_rights(false);
}

static bool is_any(struct call *call)
{
	return call != NULL;
}

void running_calls_clear(void)
{
	waiting_tid = 0;
	for (int i = 0; i < BUCKETS; i++)
		remove_if(&calls[i], is_any);
	for (struct part *part = parts; part < parts + MAX_PARTS; part++) {
		remove_if(&part->calls, is_any);
		*part = (struct part){0};
	}
}
