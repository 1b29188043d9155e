#define _GNU_SOURCE
#include "new_names.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "batches.h"
#include "file_server.h"
#include "running_calls.h"
#include "support.h"
#include "undo_log.h"

enum { MAX_NAMES = 1 << 20 };

/* The bits in the number of a record. */
enum { BY_MKDIR = 1, WAS_FREE = 2 };

struct name {
	struct name *next;
	dev_t device;
	ino_t directory;
	char *path;
	uint64_t serial, recorded_round;
	int expected, calls;
	unsigned use;
	struct part_set creators;
	bool is_listed;
};

/* A name whose directory cannot be found leaves the list. It stays unsettled, and the tree still finds it. */
static struct name *list, *just_recorded;
static void *tree;
static long count;
static uint64_t record_round = 1;

static int compare_names(const void *first, const void *second)
{
	const struct name *a = first, *b = second;

	if (a->directory != b->directory)
		return ORDER(a->directory, b->directory);
	return a->device != b->device ? ORDER(a->device, b->device) : strcmp(strrchr(a->path, '/'), strrchr(b->path, '/'));
}

static struct name key_of(const struct target *target)
{
	return (struct name){.device = target->directory.st_dev, .directory = target->directory.st_ino, .path = (char *)target->path};
}

static struct name *find(const struct target *target)
{
	struct name key = key_of(target), **found = tfind(&key, &tree, compare_names);

	return found == NULL ? NULL : *found;
}

static void enlist(struct name *name)
{
	if (!name->is_listed) {
		name->next = list;
		list = name;
	}
	name->is_listed = true;
}

/* A journal that the job creates again and again needs only one record while its name is unsettled. */
static struct name *unsettle(const struct target *target, bool is_mkdir, bool is_in_batch)
{
	struct name *name = find(target);

	if (name == NULL) {
		name = require(malloc(sizeof(*name)));
		*name = key_of(target);
		name->serial = undo_log_new_serial();
		require(tsearch(name, &tree, compare_names));
		if (++count == MAX_NAMES)
			undo_log_give_up("it has created more than %d files that cannot be found", MAX_NAMES);
	} else {
		free(name->path);
	}
	name->path = require(strdup(target->path));
	enlist(name);
	running_calls_count(&name->calls);
	if (is_mkdir || name->recorded_round != record_round) {
		(is_in_batch ? undo_log_add_lazily : undo_log_add)(UNDO_CREATED, name->serial, target->path, &target->directory,
			     (is_mkdir ? BY_MKDIR : 0) | (target->state == TARGET_ABSENT ? WAS_FREE : 0), NULL, 0);
		just_recorded = target->state == TARGET_ABSENT && running_calls_position() == 0 && !is_in_batch ? name : NULL;
	}
	name->recorded_round = record_round;
	return name;
}

void new_name_record(const struct target *target)
{
	unsettle(target, false, false);
	just_recorded = NULL;
}

void new_name_expect(const struct target *target, bool is_mkdir, unsigned use)
{
	struct name *name = unsettle(target, is_mkdir, batch_covers(target, is_mkdir));

	name->expected++;
	name->use = use;
	part_set_add(&name->creators, running_calls_position());
}

bool new_name_was_taken(void)
{
	struct name *name = just_recorded;

	just_recorded = NULL;
	if (name == NULL || name->calls > 1 || !file_server_has(name->path))
		return false;
	name->expected--;
	return true;
}

void new_name_give_up(const struct target *target)
{
	struct name *name = find(target);

	if (name != NULL && name->calls <= 1 && name->expected > 0)
		name->expected--;
}

bool new_name_is_expected(const struct target *target)
{
	const struct name *name = find(target);

	return name != NULL && name->expected > 0;
}

bool new_name_take(const struct target *target, unsigned *use, struct part_set *creators)
{
	struct name *name = find(target);

	if (name == NULL || name->expected == 0)
		return false;
	name->expected--;
	enlist(name);
	*use = name->use;
	*creators = name->creators;
	return true;
}

void new_names_need_records(void)
{
	record_round++;
}

/* NFS would remember the absence of a file that another node is about to create, and hide that file from the job. */
void new_names_find_files(void (*visit)(const struct target *file), bool is_urgent)
{
	static struct target target;

	for (struct name *name = list; name != NULL; name = name->next) {
		if (name->expected == 0 || (!is_urgent && name->calls > 0 && part_set_has_further_part(name->creators)))
			continue;
		target_of_node(&target, name->path);
		if (target.state == TARGET_IGNORED || find(&target) != name)
			continue;
		if (target.state == TARGET_PRESENT)
			visit(&target);
		if (name->calls == 0)
			name->expected = 0;
	}
}

static void free_name(void *name)
{
	free(((struct name *)name)->path);
	free(name);
	count--;
}

bool new_names_settle(void)
{
	struct name *rest = list;

	list = NULL;
	for (struct name *name; (name = rest) != NULL;) {
		rest = name->next;
		name->is_listed = false;
		if (name->calls > 0) {
			enlist(name);
		} else if (name->expected == 0) {
			undo_log_add(UNDO_SETTLED, name->serial, "/", &(struct stat){0}, 0, NULL, 0);
			tdelete(name, &tree, compare_names);
			free_name(name);
		}
	}
	return list != NULL;
}

void new_names_clear(void)
{
	tdestroy(tree, free_name);
	tree = list = just_recorded = NULL;
}
