/*
 * Finds out when the calls that the guard has let pass have returned. The kernel does not report that. Until then, the
 * state of a file says nothing about the result of such a call. Used by one thread.
 */
#ifndef FULCRUM_RUNNING_CALLS_H
#define FULCRUM_RUNNING_CALLS_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* Notes the call that waits for the guard now. All earlier calls of its thread have returned. */
void running_calls_begin(pid_t tid, long number);

/* Notes the request of a further part that waits now. With `is_paused`, the request is for an open file of the frozen job. */
void running_calls_begin_of_part(int position, uint64_t number, bool is_paused);

/* Lowers the counters of a further part's requests before a number. */
void running_calls_end_of_part(int position, uint64_t number);

/* Notes that no call or request waits. */
void running_calls_end_waiting(void);

/* Returns the position of the part whose request waits; 0 for the guard's own part. */
int running_calls_position(void);

/* Raises a counter until the further parts have reported the results of all their requests so far. */
void running_calls_count_parts(int *counter);

/* Returns false while the guard begins a log or checks the files. */
bool running_calls_has_waiting(void);

/* Raises a counter until the waiting call has returned. */
void running_calls_count(int *counter);

/* Follows running_calls_count for a thread. The counter also stays raised for this time. */
void running_calls_prolong(int millis);

/* Raises a counter until the writes that a process may have begun have returned. */
void running_calls_count_writes(pid_t pid, int *counter);

/* Lowers the counters of the calls that have returned. */
void running_calls_update(void);

/* Lowers all counters. The job must be frozen. */
void running_calls_clear(void);

#endif
