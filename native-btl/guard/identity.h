/* Decides whether a file is known, is a new one of the job, or has come from somebody else. Used by one thread. */
#ifndef FULCRUM_IDENTITY_H
#define FULCRUM_IDENTITY_H

#include "known_files.h"

/* Returns the entry of a file that exists, and creates it if necessary. */
struct file *identify(const struct target *target);

/* Identifies the files that the job's creations have produced so far. */
void identify_new_files(void);

#endif
