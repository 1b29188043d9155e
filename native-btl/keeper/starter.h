/* Replaces the starter of an Apptainer container at a new home: forwards signals, and ends like the container's program. */
#ifndef FULCRUM_STARTER_H
#define FULCRUM_STARTER_H

#include <sys/types.h>

/*
 * Turns an agent into the replacement. Both pids are its children. `server` is killed at the end, unless it is 0.
 * `descriptors` become the standard streams, the image, the session directory and the files with locks; a negative one
 * stays closed. The image and the session only wait for the next migration.
 */
__attribute__((noreturn)) void starter_replace(pid_t program, pid_t server, const int *descriptors, int count);

/* Continues starter_replace in a new program. */
__attribute__((noreturn)) void starter_run(pid_t program, pid_t server);

#endif
