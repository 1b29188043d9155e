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

/* The result with which the kernel repeats a call after a stop or a signal. */
enum { ERESTARTNOINTR = 513 };

/* Starts the thread. It traces nothing before tracer_resume. */
void tracer_start(pid_t keeper);

/* Returns when the process of a thread is traced, if a handler for this signal needs that. */
void tracer_note_handler(pid_t tid, int signal);

/* Notes what a thread opens next. The wait for a named pipe must stay interruptible. */
void tracer_note_open(pid_t tid, bool is_pipe);

/* Returns when the threads with an id in their own PID namespace are no longer traced, so that the job can trace them. */
void tracer_release_inner(pid_t inner_tid);

/* Releases a thread that waits for the guard, when its call returns. Returns false if the thread is not traced. */
bool tracer_release_soon(pid_t tid);

/*
 * Keeps all threads of a process from executing its code, and the runtime from freezing it, until tracer_end_hold.
 * Returns false if that is impossible now. `tid` must wait for the guard.
 */
bool tracer_hold(pid_t tid);

/* Must soon follow each tracer_hold. */
void tracer_end_hold(void);

/* Returns when no process is traced, so that the runtime can freeze the job. */
void tracer_pause(void);

/* Traces all processes that have handlers. */
void tracer_resume(void);

#endif
