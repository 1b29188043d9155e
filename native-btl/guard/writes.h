/* Lets frequent calls of pwrite(2) pass without the guard, for some milliseconds at a time (docs/decisions/0033). */
#ifndef FULCRUM_WRITES_H
#define FULCRUM_WRITES_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* Notes a waiting pwrite(2) for which the log has needed nothing. The caller must hold `changes_lock`. */
void writes_note_covered(pid_t tid, int fd, uint64_t return_address, bool (*still_waits)(void));

/* Grants no more permits, and waits until all have expired. The caller must hold `changes_lock`. */
void writes_pause(void);

/* Ends the pause. The caller must hold `changes_lock`. */
void writes_resume(void);

#endif
