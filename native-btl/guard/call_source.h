/*
 * Receives the held calls. The guard waits for a container's FUSE server whenever it looks into the image, so that server
 * must never wait for the guard. Once a job has such a server, a further thread receives all calls, and answers those of
 * the servers at once.
 */
#ifndef FULCRUM_CALL_SOURCE_H
#define FULCRUM_CALL_SOURCE_H

#include <linux/seccomp.h>
#include <stdbool.h>
#include <sys/types.h>

#include "guard_state.h"

/* Precedes all other calls. */
void call_source_start(struct guard_state *shared);

/*
 * Lets the calls continue that an earlier guard has received, but not answered. No guard receives them again, and
 * only a fatal signal would end their waits. The checkpoint must be withdrawn.
 */
void call_source_release_orphans(void);

/* Checks whether a process is a server that is older than the guard. Must precede the first call. */
void call_source_note_process(pid_t pid);

/* Returns a descriptor that is readable while a call waits. Thread-safe. */
int call_source_descriptor(void);

/* Takes the next call. Returns false if its caller no longer waits. Used by one thread. */
bool call_source_take(struct seccomp_notif *call);

#endif
