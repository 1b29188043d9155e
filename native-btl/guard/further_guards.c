#define _GNU_SOURCE
#include "further_guards.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <string.h>
#include <sys/socket.h>

#include "further_calls.h"
#include "keeper_watch.h"
#include "support.h"
#include "undo_log.h"

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int count = 1;
static const char *own_move;

/* By position. The lock protects them. */
static struct part {
	int connection; /* -1 if there is none */
	enum { NOT_ASKED, ASKED, PRESENT } stage;
} parts[MAX_PARTS];

static void disconnect(struct part *part)
{
	if (part->connection >= 0)
		close(part->connection);
	*part = (struct part){-1, NOT_ASKED};
}

static void tell(struct part *part, enum roll message)
{
	if (part->connection >= 0 && send(part->connection, &(char){(char)message}, 1, MSG_NOSIGNAL | MSG_DONTWAIT) != 1)
		disconnect(part);
}

static void take_answer(struct part *part)
{
	char answer;
	ssize_t got = part->connection < 0 ? -1 : recv(part->connection, &answer, 1, MSG_DONTWAIT);

	if (got == 1)
		part->stage = PRESENT;
	else if (got == 0 || (part->connection >= 0 && errno != EAGAIN))
		disconnect(part);
}

static void add_lease_channel(int connection, const struct hello *hello)
{
	pthread_mutex_lock(&lock);
	disconnect(&parts[hello->position]);
	parts[hello->position].connection = connection;
	tell(&parts[hello->position], ROLL_PRESENT);
	pthread_mutex_unlock(&lock);
	if (hello->has_lost_changes) {
		pthread_mutex_lock(&changes_lock);
		undo_log_give_up("the guard of one of its parts was killed");
		pthread_mutex_unlock(&changes_lock);
	}
}

/* A copy of a part from another restart names another move. */
static void *greet(void *descriptor)
{
	int connection = (int)(intptr_t)descriptor;
	struct hello hello;

	parts_configure(connection, PARTS_TIMEOUT_MILLIS);
	if (parts_receive(connection, &hello, sizeof(hello)) && hello.version == PARTS_VERSION && hello.position > 0 &&
	    hello.position < count && strncmp(hello.first_move, own_move, sizeof(hello.first_move)) == 0) {
		parts_configure(connection, 0);
		if (hello.channel == CHANNEL_LEASE) {
			add_lease_channel(connection, &hello);
			return NULL;
		}
		further_calls_serve(connection, &hello);
	}
	close(connection);
	return NULL;
}

static void *accept_guards(void *unused)
{
	for (;;) {
		int connection = accept4(GUARD_PARTS, NULL, NULL, SOCK_CLOEXEC);

		if (connection >= 0)
			pthread_detach(start_thread(greet, (void *)(intptr_t)connection));
		else
			poll(NULL, 0, PARTS_POLL_MILLIS);
	}
	return unused;
}

void further_guards_start(int part_count, const char *move)
{
	count = part_count;
	own_move = move;
	for (int position = 0; position < count; position++)
		parts[position].connection = -1;
	if (count > 1)
		start_thread(accept_guards, NULL);
}

int further_guards_missing(void)
{
	int missing = 0;

	pthread_mutex_lock(&lock);
	for (int position = 1; position < count; position++)
		missing += parts[position].connection < 0;
	pthread_mutex_unlock(&lock);
	return missing;
}

bool further_guards_exist(void)
{
	return further_guards_missing() < count - 1;
}

/* Repeats a step for each part until none is pending. A part may connect meanwhile. */
static bool await_all(bool (*is_pending)(struct part *part, enum roll message), enum roll message, bool is_required)
{
	for (int64_t end = now_millis() + PARTS_TIMEOUT_MILLIS; is_required || now_millis() < end; exit_with_keeper()) {
		struct pollfd pending[MAX_PARTS];
		nfds_t pending_count = 0;

		pthread_mutex_lock(&lock);
		for (struct part *part = parts + 1; part < parts + count; part++)
			if (is_pending(part, message))
				pending[pending_count++] = (struct pollfd){part->connection, POLLIN, 0};
		pthread_mutex_unlock(&lock);
		if (pending_count == 0)
			return true;
		poll(pending, pending_count, PARTS_POLL_MILLIS);
	}
	return false;
}

static void for_each_part(void (*visit)(struct part *part))
{
	pthread_mutex_lock(&lock);
	for (struct part *part = parts + 1; part < parts + count; part++)
		visit(part);
	pthread_mutex_unlock(&lock);
}

static void forget_answer(struct part *part)
{
	part->stage = NOT_ASKED;
}

static bool ask(struct part *part, enum roll message)
{
	if (part->stage == NOT_ASKED && part->connection >= 0) {
		part->stage = ASKED;
		tell(part, message);
	}
	if (part->stage == ASKED)
		take_answer(part);
	return part->stage != PRESENT;
}

bool further_guards_call(enum roll call, bool is_required)
{
	for_each_part(forget_answer);
	return await_all(ask, call, is_required);
}

static void renew(struct part *part)
{
	if (part->stage == PRESENT)
		tell(part, ROLL_RENEWED);
}

void further_guards_renew(void)
{
	for_each_part(renew);
}

/* The end of the connection confirms the message, which would be lost if this part left its node. */
static bool release(struct part *part, enum roll message)
{
	if (part->stage == NOT_ASKED) {
		part->stage = ASKED;
		tell(part, message);
	}
	take_answer(part);
	return part->connection >= 0;
}

void further_guards_release(void)
{
	for_each_part(forget_answer);
	await_all(release, ROLL_WITHDRAWN, false);
	for_each_part(disconnect);
}
