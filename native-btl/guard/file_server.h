/* Asks the server of a network file system instead of the caches of this node. Thread-safe. */
#ifndef FULCRUM_FILE_SERVER_H
#define FULCRUM_FILE_SERVER_H

#include <stdbool.h>
#include <sys/stat.h>

/* Reads the status of a name, without following a link. */
bool file_server_status(const char *path, struct statx *status);

/* Makes NFS check the cached names in the directory of a path again, if that directory has changed. */
void file_server_refresh_directory(const char *path);

/* Returns whether a name exists, even if this node has cached its absence. */
bool file_server_has(const char *path);

#endif
