#define _GNU_SOURCE
#include "lease.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>
#include <time.h>
#include <unistd.h>

#include "further_guards.h"
#include "keeper_watch.h"
#include "support.h"

enum { RENEWALS_PER_TIMEOUT = 6, RETRY_MICROS = 200000, NAME_BYTES = 256 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static const char *directory, *owner; /* the owner is "MOVE.NODE" */
static char present[NAME_BYTES];
static long long timeout_nanos, count;
static volatile struct guard_state *state;

static long long now_nanos(void)
{
	return clock_nanos(CLOCK_BOOTTIME);
}

static bool is_withdrawn(void)
{
	return strncmp(present, "lease.withdrawn.", strlen("lease.withdrawn.")) == 0;
}

/*
 * Returns 0 or an errno. NFS may repeat a rename and then report a failure, so the new name counts too. A missing directory
 * proves nothing, because its file system may be mounted again.
 */
static int try_rename(const char *name)
{
	int parent = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC), error = 0;

	if (parent < 0)
		return EAGAIN;
	if (renameat(parent, present, parent, name) != 0 && (errno != ENOENT || faccessat(parent, name, F_OK, 0) != 0))
		error = errno;
	if (error == 0 && fsync(parent) != 0 && errno != EINVAL)
		error = errno;
	close(parent);
	return error;
}

/* Returns the time at which the successful attempt began. If the lease is gone, another node may run the job. */
static long long rename_lease(const char *name)
{
	if (state->deadline_nanos == 0)
		state->deadline_nanos = now_nanos() + timeout_nanos;
	/* An earlier attempt may have succeeded unnoticed, so only the first start counts. */
	for (long long start = now_nanos();; usleep(RETRY_MICROS)) {
		int error = try_rename(name);

		if (error == 0) {
			strcpy(present, name);
			return start;
		}
		if (error == ENOENT || now_nanos() > state->deadline_nanos) {
			state->deadline_nanos = 1;
			_exit(EX_UNAVAILABLE);
		}
	}
}

/* Returns whether the death of a part would restart the job. A restart has connected its parts before the first renewal. */
static bool can_restart(void)
{
	return state->is_protected || (!is_withdrawn() && further_guards_exist());
}

static void require_all_parts(void)
{
	if (state->deadline_nanos == 0)
		state->deadline_nanos = now_nanos() + timeout_nanos;
	further_guards_call(ROLL_CALL, true);
}

/* A roll call precedes each renewal, so the lease ends if any part has died. */
static bool renew(void)
{
	char name[NAME_BYTES];

	if (can_restart())
		require_all_parts();
	else if (further_guards_missing() > 0 || !further_guards_call(ROLL_CALL, false))
		return false;

	snprintf(name, sizeof(name), "lease.guarded-%lld.%s", ++count, owner);
	state->deadline_nanos = rename_lease(name) + timeout_nanos;
	state->is_protected = true;
	further_guards_renew();
	return true;
}

static bool protect(void)
{
	bool is_renewed;

	pthread_mutex_lock(&lock);
	is_renewed = renew();
	pthread_mutex_unlock(&lock);
	return is_renewed;
}

static void confirm(void)
{
	pthread_mutex_lock(&lock);
	if (state->is_protected && keeper_is_alive())
		renew();
	pthread_mutex_unlock(&lock);
}

static void sync_parts(void)
{
	pthread_mutex_lock(&lock);
	if (state->is_protected)
		further_guards_call(ROLL_SYNC, true);
	pthread_mutex_unlock(&lock);
}

/* If a part has died, its checkpoint must stay usable. The cause of the withdrawal may even be an effect of that death. */
static void withdraw(const char *cause)
{
	char name[NAME_BYTES];

	pthread_mutex_lock(&lock);
	if (can_restart())
		require_all_parts();
	snprintf((char *)state->cause, sizeof(state->cause), "%s", cause);
	if (!is_withdrawn()) {
		snprintf(name, sizeof(name), "lease.withdrawn.%s", owner);
		rename_lease(name);
	}
	state->is_protected = false;
	state->deadline_nanos = 0;
	further_guards_release();
	pthread_mutex_unlock(&lock);
}

/* The lock stays taken, so no other thread renews or withdraws the lease. */
static bool abandon(void)
{
	pthread_mutex_lock(&lock);
	if (state->is_protected) {
		state->deadline_nanos = 1;
		return true;
	}
	pthread_mutex_unlock(&lock);
	return false;
}

static void *renew_regularly(void *unused)
{
	long long nanos = timeout_nanos / RENEWALS_PER_TIMEOUT;

	for (;;) {
		nanosleep(&(struct timespec){nanos / 1000000000, nanos % 1000000000}, NULL);
		confirm();
	}
	return unused;
}

const struct lease own_lease = {protect, confirm, sync_parts, withdraw, abandon};

void lease_start(const char *path, const char *name, long timeout_millis, int part_count, struct guard_state *shared)
{
	directory = path;
	snprintf(present, sizeof(present), "%s", name);
	owner = strchr(name + strlen("lease."), '.') + 1;
	timeout_nanos = timeout_millis * 1000000LL;
	state = shared;
	/* A name must never return, even after a withdrawal or with a new guard. */
	count = now_nanos() / 1000;
	further_guards_start(part_count, require(strndup(owner, strcspn(owner, "."))));
	start_thread(renew_regularly, NULL);
}
