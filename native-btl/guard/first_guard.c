#define _GNU_SOURCE
#include "first_guard.h"

#include <arpa/inet.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "keeper_watch.h"
#include "support.h"

/* Held during a request. The descriptors change only with this lock. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static _Atomic int lease_channel = -1, change_channel = -1;
static _Atomic bool is_joined, is_abandoned;
static struct sockaddr_in address = {.sin_family = AF_INET};
static int own_position;
static int64_t timeout_nanos;
static volatile struct guard_state *state;
static bool (*sync_part)(void);
static pthread_t thread;
static bool has_thread;

static int open_channel(struct hello hello)
{
	int connection = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	char answer;

	hello.version = PARTS_VERSION;
	hello.position = own_position;
	memcpy(hello.first_move, (const char *)state->first_move, sizeof(hello.first_move));
	parts_read_boot_id(hello.boot_id);
	parts_configure(connection, PARTS_TIMEOUT_MILLIS);
	if (connect(connection, (struct sockaddr *)&address, sizeof(address)) == 0 && parts_send(connection, &hello, sizeof(hello)) &&
	    parts_receive(connection, &answer, 1)) {
		parts_configure(connection, 0);
		return connection;
	}
	close(connection);
	return -1;
}

static void replace_channels(int of_lease, int of_changes)
{
	shutdown(change_channel, SHUT_RDWR);
	pthread_mutex_lock(&lock);
	close(lease_channel);
	close(change_channel);
	lease_channel = of_lease;
	change_channel = of_changes;
	is_joined = of_lease >= 0 && of_changes >= 0;
	pthread_mutex_unlock(&lock);
}

/*
 * The deadline counts from a moment before the first guard's renewal, so this part never outlives the lease. A part that is
 * dying must not answer, because the end of the job may be the effect of its death.
 */
static void answer_roll_calls(void)
{
	int64_t present_nanos = 0;

	for (char message;;) {
		poll((struct pollfd[]){{lease_channel, POLLIN, 0}, {GUARD_KEEPER, POLLIN, 0}}, 2, -1);
		exit_with_keeper();
		if (!parts_receive(lease_channel, &message, 1) || (message == ROLL_SYNC && !sync_part()))
			return;
		if (is_abandoned || !keeper_is_alive()) {
			poll(&(struct pollfd){GUARD_KEEPER, POLLIN, 0}, 1, -1);
		} else if (message == ROLL_WITHDRAWN) {
			is_joined = false;
			state->is_protected = false;
			state->deadline_nanos = 0;
			return;
		} else if (message == ROLL_RENEWED) {
			state->deadline_nanos = present_nanos + timeout_nanos;
			state->is_protected = true;
		} else {
			present_nanos = clock_nanos(CLOCK_BOOTTIME);
			if (state->deadline_nanos == 0)
				state->deadline_nanos = present_nanos + timeout_nanos;
			parts_send(lease_channel, &(char){ROLL_PRESENT}, 1);
		}
	}
}

/* After a failure, only the first guard can take the deadline away. */
static void *follow(void *unused)
{
	for (;;) {
		if (lease_channel >= 0)
			answer_roll_calls();
		replace_channels(-1, -1);
		if (state->deadline_nanos == 0)
			return unused;
		poll(NULL, 0, PARTS_POLL_MILLIS);
		exit_with_keeper();
		replace_channels(open_channel((struct hello){.channel = CHANNEL_LEASE, .has_lost_changes = true}), -1);
	}
}

static void start_following(void)
{
	thread = start_thread(follow, NULL);
	has_thread = true;
}

void first_guard_start(const char *host, int position, long timeout_millis, struct guard_state *shared, bool (*sync)(void))
{
	address.sin_port = htons(GUARD_PORT);
	inet_pton(AF_INET, host, &address.sin_addr);
	own_position = position;
	timeout_nanos = timeout_millis * MILLI_NANOS;
	state = shared;
	sync_part = sync;
	start_following();
}

/* Only the thread for the runtime's orders calls this. */
bool first_guard_join(const char *move)
{
	int of_changes;

	if (state->deadline_nanos != 0)
		return is_joined && strcmp(move, (const char *)state->first_move) == 0;
	shutdown(lease_channel, SHUT_RDWR);
	if (has_thread)
		pthread_join(thread, NULL);
	snprintf((char *)state->first_move, sizeof(state->first_move), "%s", move);
	of_changes = open_channel((struct hello){.channel = CHANNEL_CHANGES});
	replace_channels(of_changes < 0 ? -1 : open_channel((struct hello){.channel = CHANNEL_LEASE}), of_changes);
	snprintf((char *)state->cause, sizeof(state->cause), "%s", is_joined ? "" : "its guards cannot reach each other");
	start_following();
	return is_joined;
}

bool first_guard_is_joined(void)
{
	return is_joined || state->deadline_nanos != 0;
}

static void await_withdrawal(void)
{
	while (state->deadline_nanos != 0) {
		poll(NULL, 0, 1);
		exit_with_keeper();
	}
}

/* No roll call can be answered after the shutdown. So a part that has no deadline now gets none. */
bool first_guard_ask(const struct request *request, const void *data, struct answer *answer)
{
	bool is_answered;

	pthread_mutex_lock(&lock);
	is_answered = is_joined && parts_send(change_channel, request, sizeof(*request)) &&
		      parts_send(change_channel, data, request->data_bytes) && parts_receive(change_channel, answer, sizeof(*answer));
	if (!is_answered && is_joined) {
		is_joined = false;
		shutdown(lease_channel, SHUT_RDWR);
	}
	pthread_mutex_unlock(&lock);
	if (!is_answered)
		await_withdrawal();
	return is_answered;
}

static void withdraw(const char *cause)
{
	struct answer unused;

	snprintf((char *)state->cause, sizeof(state->cause), "%s", cause);
	first_guard_ask(&(struct request){.kind = REQUEST_WITHDRAWAL, .data_bytes = strlen(cause)}, cause, &unused);
}

static bool abandon(void)
{
	is_abandoned = state->is_protected;
	if (is_abandoned)
		state->deadline_nanos = 1;
	return is_abandoned;
}

static bool is_protected(void)
{
	return state->deadline_nanos != 0;
}

static void leave_to_first_guard(void)
{
}

const struct lease following_lease = {is_protected, leave_to_first_guard, leave_to_first_guard, withdraw, abandon};
