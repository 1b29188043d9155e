/*
 * Finds out which files the job's creations have produced. A name is unsettled from its record until the log has an
 * observation of that file. A file that appears under the name later belongs to somebody else. Used by one thread.
 */
#ifndef FULCRUM_NEW_NAMES_H
#define FULCRUM_NEW_NAMES_H

#include <stdbool.h>

#include "target.h"
#include "writers.h"

/* Precedes a call that gives a name to a file that is known to be new. */
void new_name_record(const struct target *name);

/* Precedes a call that may create a file. `use` is for writers_note. */
void new_name_expect(const struct target *name, bool is_mkdir, unsigned use);

/* Returns true, once, if somebody else has taken the expected name while the call has waited for its record. */
bool new_name_was_taken(void);

/* Like new_name_was_taken, for a further part that has seen the file itself. */
void new_name_give_up(const struct target *name);

bool new_name_is_expected(const struct target *name);

/* Returns whether an unknown file is the result of a creation, and then no longer expects that result. */
bool new_name_take(const struct target *name, unsigned *use, struct part_set *creators);

/* Makes the next creation of each name need a record, because a rollback must undo it before the latest record. */
void new_names_need_records(void);

/* Visits the files that exist under the expected names. Unless `is_urgent`, waits for the calls of further parts. */
void new_names_find_files(void (*visit)(const struct target *file), bool is_urgent);

/* Settles the names whose calls have returned. The log must have their files. Returns whether calls still run. */
bool new_names_settle(void);

/* Forgets all names. */
void new_names_clear(void);

#endif
