/* Finds the changes of files that a call may cause. Used by one thread. */
#ifndef FULCRUM_CALLS_H
#define FULCRUM_CALLS_H

#include <linux/seccomp.h>
#include <sys/types.h>

/* Adds the records for a call that waits. Changes the answer if the kernel must not execute the call now. */
void calls_prepare(const struct seccomp_notif *call, struct seccomp_notif_resp *answer);

/* Adds the records for the files that a frozen process can write without a further call that waits. */
void calls_prepare_open_files(pid_t pid);

#endif
