/*
 * Finds out which files the job's node shares with this node. Equal paths prove nothing, and device numbers differ
 * between the clients of a file server. So fulcrum-run locks a random byte far beyond the end of a file, and the other
 * node must see exactly this lock (fcntl(2), F_OFD_GETLK).
 */
#ifndef FULCRUM_SHARED_FILES_H
#define FULCRUM_SHARED_FILES_H

#include <stdbool.h>
#include <stdint.h>

/* Returns true if the peer finds the file of a descriptor under this path. */
bool is_shared_file(int fd, const char *path);

/* Returns true if an absolute path leads to the same directory for the peer, which must have entered it. */
bool is_shared_directory(const char *path);

/*
 * The peer's part: returns true if a file has a lock on exactly the byte with this number. Returns false with errno.
 * A negated number also requires that the file is on the mount of the working directory. Release 0.4 finds no such lock.
 */
bool has_lock(const char *path, int64_t number);

#endif
