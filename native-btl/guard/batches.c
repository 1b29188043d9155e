#define _GNU_SOURCE
#include "batches.h"

#include <limits.h>

#include "support.h"
#include "undo_log.h"

/* A batch begins after this many creations within BATCH_MILLIS, and lasts that long. */
enum { BURST_CREATIONS = 32, BATCH_MILLIS = 250 };

/* The top directory of the job's latest mkdir(2). */
static char tree[PATH_MAX];
static _Atomic int64_t end_millis = INT64_MAX;
static int64_t burst_start_millis;
static int burst_creations;

int64_t batch_end_millis(void)
{
	return end_millis;
}

void batch_end(void)
{
	if (end_millis != INT64_MAX)
		undo_log_add(UNDO_BATCH, 0, tree, &(struct stat){0}, 0, NULL, 0);
	end_millis = INT64_MAX;
}

static bool is_in_burst(void)
{
	if (now_millis() - burst_start_millis > BATCH_MILLIS) {
		burst_start_millis = now_millis();
		burst_creations = 0;
	}
	return ++burst_creations >= BURST_CREATIONS;
}

/* No file of the batch can be older than the last change of this directory, by the clock of their file system. */
static void begin(const struct target *name)
{
	undo_log_allow_batches();
	undo_log_add(UNDO_BATCH, 0, tree, &(struct stat){.st_mtim = name->directory.st_ctim}, 1, NULL, 0);
	end_millis = now_millis() + BATCH_MILLIS;
}

bool batch_covers(const struct target *name, bool is_mkdir)
{
	if (name->state != TARGET_ABSENT)
		return false;
	if (*tree == '\0' || !is_at_or_below(name->path, tree) || strcmp(name->path, tree) == 0) {
		if (is_mkdir) {
			batch_end();
			strcpy(tree, name->path);
		}
		return false;
	}
	if (is_in_burst() && end_millis == INT64_MAX)
		begin(name);
	return end_millis != INT64_MAX;
}
