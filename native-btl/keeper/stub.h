/* The stub: the emptied first process of a job, which stays at the first home for the job's caller. */
#ifndef FULCRUM_STUB_H
#define FULCRUM_STUB_H

#include <stdint.h>

/*
 * Reports signals to the runtime, and ends with the status that the runtime sends. Descriptors 0 and 1 must be a socket
 * pair. The runtime copies descriptor 1, so reports wait there while the runtime is down.
 *
 * moved_signals: the pending signals that have moved with the job; bit 0 is signal 1.
 */
__attribute__((noreturn)) void stub_run(uint64_t moved_signals);

#endif
