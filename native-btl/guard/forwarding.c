#define _GNU_SOURCE
#include "forwarding.h"

#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "first_guard.h"
#include "identity.h"
#include "new_names.h"
#include "running_calls.h"
#include "support.h"
#include "undo_log.h"

/* The caches of FUSE and BeeGFS last 1 s by default. */
enum { MISMATCH_TIMEOUT_MILLIS = 5000, MISMATCH_PAUSE_MILLIS = 20 };

/* A request whose call may still run. The newest one is first. */
static struct running {
	struct running *next;
	uint64_t number;
	int calls;
} *running;

static uint64_t next_number = 1;
static struct target expected_name;

/* The last report, and the next one. */
static struct report {
	uint64_t number, *inodes;
	size_t count;
} sent, next;

static uint64_t begin_request(void)
{
	struct running *request = require(malloc(sizeof(*request)));

	*request = (struct running){running, next_number++, 0};
	running = request;
	running_calls_count(&request->calls);
	return request->number;
}

static uint64_t oldest_running(void)
{
	uint64_t oldest = next_number;

	for (struct running **link = &running, *request; (request = *link) != NULL;)
		if (request->calls == 0) {
			*link = request->next;
			free(request);
		} else {
			oldest = request->number;
			link = &request->next;
		}
	return oldest;
}

/* Only this node knows the user's rights on its own disks. */
static bool may_change(const struct change *change, const struct target *target)
{
	if (target->state < TARGET_ABSENT || !target_is_local(target))
		return target->state >= TARGET_ABSENT;
	if (target->state == TARGET_PRESENT && (change->kind == CHANGE_OPEN || change->kind == CHANGE_CONTENT))
		return (S_ISREG(target->status.st_mode) || change->kind == CHANGE_CONTENT) &&
		       (target->status.st_uid == geteuid() || access(target->path, W_OK) == 0);
	if (target->state == TARGET_ABSENT && change->kind != CHANGE_CREATION && change_target_count(change) == 1 &&
	    (change->kind != CHANGE_OPEN || (change->flags & O_CREAT) == 0))
		return false;
	return target->state == TARGET_NAMELESS ||
	       ((target->state == TARGET_ABSENT || change->kind != CHANGE_CREATION) && target_may_change_directory(target));
}

static void look_up_again(struct target *target)
{
	if (target->state == TARGET_ABSENT || target->state == TARGET_PRESENT)
		target_of_node(target, strdupa(target->path));
}

/* The first guard's cache may be older than this node's, or another call may have changed a name meanwhile. */
static bool send_change(const struct change *change, struct target *targets, struct answer *answer)
{
	size_t count = change_target_count(change);
	struct request request = {.kind = REQUEST_CHANGE,
				  .change = *change,
				  .is_paused = !running_calls_has_waiting(),
				  .number = begin_request(),
				  .data_bytes = count * sizeof(*targets)};

	for (size_t i = 0; i < count; i++)
		request.is_local |= targets[i].state >= TARGET_ABSENT && target_is_local(&targets[i]);
	for (int64_t end = now_millis() + MISMATCH_TIMEOUT_MILLIS; first_guard_ask(&request, targets, answer);) {
		if (!answer->sees_other_file)
			return true;
		if (now_millis() > end) {
			undo_log_give_up("its nodes do not see the same file at %s", targets->path);
			break;
		}
		poll(NULL, 0, MISMATCH_PAUSE_MILLIS);
		for (size_t i = 0; i < count && change->kind != CHANGE_CONTENT; i++)
			look_up_again(&targets[i]);
	}
	return false;
}

/* Changes before this call can be those of other parts, which only the first guard knows. */
static struct file *watch(struct target *target, unsigned use)
{
	struct file *file = identify_for_call(target, use);

	file->other_writes = 0;
	return file;
}

static void watch_content(struct target *target, unsigned use, int64_t covered_from)
{
	if (target->state == TARGET_PRESENT && !S_ISLNK(target->status.st_mode)) {
		struct file *file = watch(target, use);

		file->has_status = covered_from >= 0;
		file->covered_from = covered_from;
	}
}

static void watch_targets(const struct change *change, struct target *targets, int64_t covered_from)
{
	struct change content;

	if (change->kind == CHANGE_OPEN && (change->flags & O_CREAT) != 0 && targets->state == TARGET_ABSENT) {
		expected_name = *targets;
		new_name_expect(targets, false, use_of_open(change->flags));
	}
	if (change->kind == CHANGE_OPEN && content_of_open(change->flags, targets, &content))
		watch_content(targets, content.flags, covered_from);
	if (change->kind == CHANGE_CONTENT)
		watch_content(targets, change->flags, covered_from);
	if (change->kind == CHANGE_RENAME && S_ISDIR(targets->status.st_mode))
		identify_new_files();
	if (targets->state == TARGET_PRESENT && change_target_count(change) == 2)
		writers_note_path(watch(targets, 0), targets[1].path);
	if (targets->state == TARGET_PRESENT && change->kind == CHANGE_REMOVAL)
		watch(targets, USE_REMOVAL);
	if (change->kind == CHANGE_RENAME && targets[1].state == TARGET_PRESENT)
		watch(&targets[1], USE_REMOVAL);
}

static void prepare(const struct change *change, struct target *first, struct target *second)
{
	static struct target targets[2];
	bool has_second = change_target_count(change) == 2;
	struct answer answer;

	if (!first_guard_is_joined() || !(may_change(change, first) || (has_second && may_change(change, second))))
		return;
	targets[0] = *first;
	if (has_second)
		targets[1] = *second;
	if (send_change(change, targets, &answer))
		watch_targets(change, targets, answer.covered_from);
}

static bool covers(pid_t tid, int fd, int64_t from, unsigned use)
{
	const struct file *file = first_guard_is_joined() ? writers_find_known(tid, fd, use) : NULL;

	if (file == NULL || !file->has_status || from < file->covered_from)
		return false;
	writers_note_call(file->watch);
	return true;
}

static void send_target(int kind, const struct target *target, unsigned use)
{
	struct answer unused;

	first_guard_ask(&(struct request){.kind = kind, .change.flags = use, .data_bytes = sizeof(*target)}, target, &unused);
}

static bool must_repeat(void)
{
	bool was_taken = new_name_was_taken();

	if (was_taken)
		send_target(REQUEST_NAME_TAKEN, &expected_name, 0);
	return was_taken;
}

static void add_to_report(struct file *file, const char *path)
{
	static struct target target;

	next.inodes = require(reallocarray(next.inodes, next.count + 1, sizeof(*next.inodes)));
	next.inodes[next.count++] = file->inode;
	if (file->other_writes > 0) {
		file->other_writes = 0;
		target_of_node(&target, path);
		if (target.state == TARGET_PRESENT && target.status.st_ino == file->inode)
			send_target(REQUEST_OTHER_WRITER, &target, (file->facts & FILE_WRITTEN) != 0 ? USE_WRITE : 0);
	}
}

/* The files are listed after the calls, so a call that has returned has its file in the list. */
static void report(uint64_t oldest)
{
	struct answer unused;
	size_t bytes;

	next = (struct report){.number = oldest};
	writers_for_each(add_to_report);
	bytes = next.count * sizeof(*next.inodes);
	if (next.count > 0)
		qsort(next.inodes, next.count, sizeof(*next.inodes), compare_uint64);
	if (next.number != sent.number || next.count != sent.count || (bytes > 0 && memcmp(next.inodes, sent.inodes, bytes) != 0))
		first_guard_ask(&(struct request){.kind = REQUEST_REPORT, .number = oldest, .data_bytes = bytes}, next.inodes, &unused);
	free(sent.inodes);
	sent = next;
}

static bool check(void)
{
	bool is_undecided;
	uint64_t oldest;

	running_calls_update();
	oldest = oldest_running();
	if (!first_guard_is_joined())
		return false;
	is_undecided = identity_check();
	report(oldest);
	return is_undecided || running != NULL;
}

void forwarding_settle(void)
{
	running_calls_clear();
	sent.number = 0;
	check();
}

/* The first guard has forgotten its files, too. */
static void begin(const char *directory, const char *number, int64_t copy_limit_bytes)
{
	(void)directory;
	(void)number;
	(void)copy_limit_bytes;
	identity_clear();
}

const struct change_handler forwarding = {first_guard_is_joined, begin, check, covers, prepare, must_repeat};
