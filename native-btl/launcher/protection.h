/* The launcher's part of `fulcrum run --protect` (docs/engineers/checkpoints.md). */
#ifndef FULCRUM_PROTECTION_H
#define FULCRUM_PROTECTION_H

#include <stdbool.h>

/* Adds a path of --protect-except, which need not exist. Returns false if it is empty, or if the paths are too long. */
bool protection_add_exception(const char *path);

/* Returns the paths as the node reads them. */
const char *protection_exceptions(void);

/* Returns the paths as options of fulcrum-run, with NULL behind the last one. */
const char *const *protection_exception_options(void);

/*
 * Reads FULCRUM_PROTECT and FULCRUM_PROTECT_EXCEPT of a batch job. Returns the interval, or NULL if the job wants no
 * protection. After a warning about a bad value, it also returns NULL.
 */
const char *protection_read_variables(void);

/* Must precede the request to the node. */
void protection_prepare(void);

/* Takes protection_prepare back. */
void protection_cancel(void);

/* Warns if a command is likely to notice that a protected job has pids of its own. */
void protection_check_program(char *const *words);

/* Waits until the job is protected. Otherwise, reports the cause on the standard error and on the terminal. */
void protection_await(void);

#endif
