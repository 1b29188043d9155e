/* Decides how the descriptors of fulcrum-run reach a job on another node. */
#ifndef FULCRUM_STREAMS_H
#define FULCRUM_STREAMS_H

#include "channel.h"

/* Returns an inherited descriptor above 2, which a job on another node would lack. Returns -1 if there is none. */
int streams_find_extra_descriptor(void);

/* Sets the modes and offsets of the standard streams. Makes the peer open the files that it can use directly. */
void streams_prepare(struct job_start *start);

/* Sets the file offsets to where the job has left them, for the commands that use these files next. */
void streams_finish(const struct job_start *start, const struct job_end *end);

/* Closes a standard stream. /dev/null takes its number, so that no other descriptor gets it. */
void streams_close(int fd);

/* Lets the caller continue behind the output that the job has written on other nodes. */
void streams_skip_output(int fd);

/* Lets the job open its output again even if the waiting parent shares the offset. A relayed job cannot be protected. */
void streams_prefer_files(void);

#endif
