/* The part of fulcrum-run that starts a job on another node, and then stands in for the job on this node. */
#ifndef FULCRUM_REMOTE_START_H
#define FULCRUM_REMOTE_START_H

#include <limits.h>
#include <stdbool.h>
#include <sys/stat.h>

/* Finds the file that execvp(3) would execute. */
bool find_program(const char *name, char path[PATH_MAX], struct stat *file);

/*
 * Runs a job on another node, and ends this process with the job's exit status. Returns only if the job cannot start
 * there, after it has printed the reason. The process is unchanged then.
 *
 * ticket: "NODE HOST PORT TOKEN", from the answer of the local node
 * options: the options of fulcrum-run for the job's node; ends with NULL
 */
void run_on_other_node(const char *ticket, const char *const *options, char *const *program, bool may_start_here);

#endif
