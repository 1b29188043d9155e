/*
 * The witness is a child of the proxy, in the proxy's process group. So it knows whether a signal went to the whole group.
 *
 * The witness is also the parent of the script. If the script ends after the proxy, the script stays a zombie. So its
 * status is not lost.
 */
#ifndef FULCRUM_WITNESS_H
#define FULCRUM_WITNESS_H

#include <stdbool.h>
#include <sys/types.h>

/*
 * Starts the witness. All signals must be blocked. The script's process calls start_script, which must not return.
 * Returns the pid of the script, 0 if start_script is NULL, or -1 if no process can be created.
 */
pid_t witness_start(void (*start_script)(void));

/* Lets the calling process be a witness that answers on a connection. It first sends the pid of the script. */
__attribute__((noreturn)) void witness_serve(int proxy, void (*start_script)(void));

/* Notes that the parent of the script is a second witness (script.h). */
void witness_ask_status_at(int connection);

/* Returns whether the witness has got this signal too. */
bool witness_has_signal(int number);

/* Returns the status of the script, which must have ended. With reaps, the script and the witness disappear. */
int witness_status(bool reaps);

/* Ends the proxy's own witness, if the script had a second one. Otherwise, it would stay a zombie after execve(2). */
void witness_end(void);

#endif
