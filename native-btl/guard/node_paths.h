/* Translates the paths of a container to those of the node, which alone a rollback knows. Used by one thread. */
#ifndef FULCRUM_NODE_PATHS_H
#define FULCRUM_NODE_PATHS_H

#include <stdbool.h>
#include <sys/stat.h>
#include <sys/types.h>

/* Returns whether a path of the node names a file. */
bool node_path_names(const char *path, const struct stat *file);

/* Replaces the path under which a thread sees the guard's descriptor `fd`, if the node has that place. `path` has PATH_MAX bytes. */
void node_path_translate(char *path, pid_t tid, int fd, const struct stat *file);

/* Returns whether a thread reaches the guard's descriptor through an overlay whose changes lie in Apptainer's session. */
bool node_path_is_in_session(pid_t tid, int fd);

#endif
