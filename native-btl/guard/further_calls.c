#define _GNU_SOURCE
#include "further_calls.h"

#include <stdlib.h>
#include <string.h>

#include "caches.h"
#include "known_files.h"
#include "new_names.h"
#include "part_reports.h"
#include "running_calls.h"
#include "support.h"
#include "undo_log.h"

enum { MAX_DATA_BYTES = 16 << 20 };

static void take_report(int position, const struct request *request, void **data)
{
	part_reports_take(position, *data, request->data_bytes / sizeof(uint64_t));
	*data = NULL;
	running_calls_end_of_part(position, request->number);
	caches_follow_changes(position);
}

/* Two nodes of a lab are one machine. */
static bool is_same_disk(const struct hello *hello, const struct target *theirs, const struct target *own)
{
	static char boot_id[BOOT_ID_BYTES];

	if (*boot_id == '\0')
		parts_read_boot_id(boot_id);
	return *boot_id != '\0' && memcmp(boot_id, hello->boot_id, sizeof(boot_id)) == 0 &&
	       theirs->directory.st_dev == own->directory.st_dev;
}

/* A call for which the user lacks the right changes nothing, but only the sender's node knows the rights on its disk. */
static bool find_targets(const struct hello *hello, const struct request *request, struct target *theirs, struct target *own, size_t count)
{
	bool is_found = true;

	for (size_t i = 0; i < count; i++) {
		own[i] = theirs[i];
		if (theirs[i].state < TARGET_ABSENT)
			continue;
		is_found &= target_of_other_node(&own[i]);
		if (request->is_local && (!is_found || !is_same_disk(hello, &theirs[i], &own[i])))
			undo_log_give_up("one of its further parts changes %s, which is a local file of that part's node", theirs[i].path);
	}
	for (size_t i = 0; i < count && count == 2; i++)
		if (theirs[i].state < TARGET_ABSENT && theirs[0].directory.st_dev == theirs[1].directory.st_dev)
			own[i].directory.st_dev = own[1 - i].directory.st_dev;
	return is_found;
}

static struct answer serve_target(const struct hello *hello, const struct request *request, struct target *theirs)
{
	static struct target own[2];
	struct answer answer = {.covered_from = -1};
	struct file *file;

	if (request->kind == REQUEST_CHANGE)
		running_calls_begin_of_part(hello->position, request->number, request->is_paused);
	answer.sees_other_file = !find_targets(hello, request, theirs, own, request->data_bytes / sizeof(*theirs)) && undo_log_is_whole();
	if (answer.sees_other_file || !undo_log_is_whole())
		return answer;
	if (request->kind == REQUEST_CHANGE)
		recording.prepare(&request->change, &own[0], &own[1]);
	if (request->kind == REQUEST_NAME_TAKEN)
		new_name_give_up(own);
	file = own->state == TARGET_PRESENT ? known_file_at(own->status.st_dev, own->status.st_ino) : NULL;
	if (file != NULL && request->kind == REQUEST_OTHER_WRITER)
		writers_note_other_writer(file, own, hello->position, request->change.flags);
	if (file != NULL)
		answer.covered_from = changes_covered_from(file);
	undo_log_sync();
	return answer;
}

static bool is_valid(const struct request *request)
{
	size_t count = request->kind == REQUEST_CHANGE ? change_target_count(&request->change) : 1;

	if (request->kind == REQUEST_REPORT || request->kind == REQUEST_WITHDRAWAL)
		return request->data_bytes <= MAX_DATA_BYTES;
	return request->data_bytes == count * sizeof(struct target);
}

/* Any process of the job could have sent these targets. */
static bool are_valid(const struct target *targets, size_t count)
{
	for (const struct target *target = targets; target < targets + count; target++)
		if ((unsigned)target->state > TARGET_NAMELESS || memchr(target->path, '\0', PATH_MAX) == NULL ||
		    (target->state != TARGET_IGNORED && *target->path != '/'))
			return false;
	return true;
}

void further_calls_serve(int connection, const struct hello *hello)
{
	bool is_open = parts_send(connection, &(char){ROLL_PRESENT}, 1);
	struct request request;

	while (is_open && parts_receive(connection, &request, sizeof(request)) && is_valid(&request)) {
		void *data = require(calloc(1, request.data_bytes + 1));
		struct answer answer = {.covered_from = -1};

		is_open = parts_receive(connection, data, request.data_bytes);
		pthread_mutex_lock(&changes_lock);
		if (is_open && request.kind == REQUEST_WITHDRAWAL)
			undo_log_give_up("%s", (const char *)data);
		else if (is_open && request.kind == REQUEST_REPORT)
			take_report(hello->position, &request, &data);
		else if (is_open && (is_open = are_valid(data, request.data_bytes / sizeof(struct target))) && undo_log_is_whole())
			answer = serve_target(hello, &request, data);
		running_calls_end_waiting();
		pthread_mutex_unlock(&changes_lock);
		free(data);
		is_open = is_open && parts_send(connection, &answer, sizeof(answer));
	}
}
