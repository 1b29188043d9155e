/*
 * Keeps calls from failing with EINTR while they wait for the guard.
 *
 * A signal ends that wait. If its handler lacks SA_RESTART, the call fails, although such a call never fails in this way
 * without the guard. So a thread traces the processes with such handlers, and lets their calls start again.
 */
#ifndef FULCRUM_TRACER_H
#define FULCRUM_TRACER_H

#include <stdbool.h>
#include <sys/types.h>

/* Starts the thread. It traces nothing before tracer_resume. */
void tracer_start(pid_t keeper);

/* Makes CAP_SYS_PTRACE effective for the calling thread, or ends that. */
void tracer_use_rights(bool uses);

/* Returns when the process of a thread is traced, if a handler for this signal needs that. */
void tracer_note_handler(pid_t tid, int signal);

/* Notes what a thread opens next. The wait for a named pipe must stay interruptible. */
void tracer_note_open(pid_t tid, bool is_pipe);

/* Returns when no process is traced, so that the runtime can freeze the job. */
void tracer_pause(void);

/* Traces all processes that have handlers. */
void tracer_resume(void);

#endif
