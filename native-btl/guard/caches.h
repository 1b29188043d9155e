/*
 * Keeps the caches of this node from hiding what the job has done on its other nodes. NFS can be asked. FUSE and BeeGFS
 * have further caches, which only time ends. Does nothing for a job with one node. The caller must hold `changes_lock`.
 */
#ifndef FULCRUM_CACHES_H
#define FULCRUM_CACHES_H

#include <stdbool.h>

/* The default lifetime of such caches, with a margin. */
enum { CACHE_MILLIS = 1200 };

/* Notes that the job has several nodes. */
void caches_enable(void);

bool caches_are_enabled(void);

/* Notes that the waiting call gives a name, and all names below it, another file or none. */
void caches_note_change(const char *path);

/* Notes that other nodes may just have written to any file. */
void caches_note_checkpoint(void);

/* Precedes a lookup on a file system with caches. With `has_timed_caches`, may wait for CACHE_MILLIS. */
void caches_refresh(const char *path, bool has_timed_caches);

/* Refreshes each directory of a path. */
void caches_refresh_parents(const char *path);

/* Refreshes the names that a part has changed, so that the guard's own lookups leave nothing stale for the job. */
void caches_follow_changes(int position);

#endif
