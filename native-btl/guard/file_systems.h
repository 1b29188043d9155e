/* The file systems on which the job has changed files. Each question is false for an unknown device. */
#ifndef FULCRUM_FILE_SYSTEMS_H
#define FULCRUM_FILE_SYSTEMS_H

#include <stdbool.h>
#include <sys/types.h>

/* Adds the file system of a directory, whose path is empty for the root. The caller must hold `changes_lock`. */
void file_system_note(dev_t device, const char *directory);

/* Returns whether a file system is on a disk of this node, or in its memory. */
bool file_system_is_local(dev_t device);

bool file_system_is_nfs(dev_t device);

/* Returns whether a file system has caches that only time ends. */
bool file_system_has_timed_caches(dev_t device);

/* Returns whether this node's caches may hide the changes of other nodes. */
bool file_system_may_be_stale(dev_t device);

/* Returns whether a file keeps its handle. On FUSE, the handle changes when the kernel drops the inode from its cache. */
bool file_system_has_stable_handles(dev_t device);

/* Waits until all these file systems have stored their data. Returns 0 or an errno. Thread-safe. */
int file_systems_sync(void);

#endif
