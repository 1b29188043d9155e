/*
 * The names that the job's calls of link(2) have shown, in all logs of this guard. If a file keeps one of them, the removal
 * of the other needs neither a copy nor a further link. Used by one thread.
 */
#ifndef FULCRUM_HARD_LINKS_H
#define FULCRUM_HARD_LINKS_H

#include "target.h"

/* Notes that a file may get a further path. */
void hard_link_note(const struct target *file, const char *path);

/* Returns another present path of a file, or NULL. */
const char *hard_link_of(const struct target *file);

#endif
