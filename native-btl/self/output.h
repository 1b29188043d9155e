/* Notices output that a command could not write. */
#ifndef FULCRUM_OUTPUT_H
#define FULCRUM_OUTPUT_H

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sysexits.h>

/* Returns the exit status of a command that has printed all its output. An earlier error keeps its status. */
static inline int status_after_output(int status)
{
	if (fflush(stdout) == 0 && !ferror(stdout))
		return status;
	if (errno != EPIPE)
		fprintf(stderr, "fulcrum: cannot write the output: %s\n", strerror(errno));
	return status == 0 ? EX_IOERR : status;
}

#endif
