#define _GNU_SOURCE
#include "identity.h"

#include <stddef.h>

#include "new_names.h"
#include "running_calls.h"
#include "writers.h"

/* Without a generation, as on FUSE, only the job's own calls show that an inode number was reused. */
static bool is_earlier_file(const struct file *file, const struct target *target, uint64_t generation)
{
	if (!target_has_name(target))
		return false;
	if ((file->mode & S_IFMT) != (target->status.st_mode & S_IFMT))
		return true;
	if (generation != 0 && file->generation != 0)
		return generation != file->generation;
	/* rmdir(2) often fails, but unlink(2) rarely does. */
	if ((file->facts & FILE_REMOVING) != 0)
		return !S_ISDIR(file->mode) || new_name_is_expected(target);
	return (file->facts & FILE_GONE) != 0 || (file->watch == NULL && new_name_is_expected(target));
}

struct file *identify(const struct target *target)
{
	struct file *file = known_file_at(target->status.st_dev, target->status.st_ino);
	uint64_t generation = target_generation(target);
	struct part_set creators;
	unsigned use;

	if (file != NULL && !is_earlier_file(file, target, generation))
		return file;
	if (file != NULL)
		writers_note_gone(file, target->path);
	file = known_file_add(target, generation);
	if (target->state == TARGET_PRESENT && new_name_take(target, &use, &creators)) {
		file->facts = FILE_NEW | (S_ISREG(file->mode) && file->size > 0 ? FILE_WRITTEN : 0);
		writers_note_created(file, target, use | USE_STREAM, creators);
	}
	return file;
}

/* Only the server knows what other nodes have done to a file that the job has not open. */
struct file *identify_for_call(struct target *target, unsigned use)
{
	struct file *file = identify(target);

	if (S_ISREG(file->mode) && (file->facts & FILE_OPEN) == 0)
		target_refresh(target);
	writers_note(file, target, use);
	return file;
}

static void identify_found(const struct target *target)
{
	identify(target);
}

void identify_new_files(void)
{
	new_names_find_files(identify_found, true);
}

bool identity_check(void)
{
	bool is_undecided;

	new_names_find_files(identify_found, false);
	is_undecided = writers_check();
	return new_names_settle() || is_undecided;
}

void identity_clear(void)
{
	running_calls_clear();
	writers_clear();
	new_names_clear();
	known_files_clear();
}
