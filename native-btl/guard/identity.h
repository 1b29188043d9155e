/* Decides whether a file is known, is a new one of the job, or has come from somebody else. Used by one thread. */
#ifndef FULCRUM_IDENTITY_H
#define FULCRUM_IDENTITY_H

#include "known_files.h"

/* Returns the entry of a file that exists, and creates it if necessary. */
struct file *identify(const struct target *target);

/* Identifies the files that the job's creations have produced so far. */
void identify_new_files(void);

/* Like identify, and notes a call with writers_note. */
struct file *identify_for_call(struct target *target, unsigned use);

/* Finds out what has become of the files and names of earlier calls. Returns whether a further check must follow soon. */
bool identity_check(void);

/* Forgets all files, names and calls. The job must be frozen. */
void identity_clear(void);

#endif
