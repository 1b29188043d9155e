/* Options of the program exchange. */
#ifndef OPTIONS_H
#define OPTIONS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/*
 * A lane is a communicator on which all messages are received in the same way. So it is known in advance which receive
 * gets which message. With several ways on one communicator, this would depend on the order of arrival.
 */
enum lane {
	LANE_NAMED,      /* by source and tag; receives are posted in another order than the sends */
	LANE_ANY_TAG,    /* by source, with MPI_ANY_TAG */
	LANE_ANY_SOURCE, /* by tag, with MPI_ANY_SOURCE */
	LANE_ANY,        /* with MPI_ANY_SOURCE and MPI_ANY_TAG */
	LANE_PROBED,     /* found by MPI_Iprobe or MPI_Improbe, then received */
	LANE_PERSISTENT, /* by source, with persistent requests */
	LANES
};

extern const char *const lane_names[LANES];

/* Faults that can be injected into one message, to test that the program detects them. */
enum fault { FAULT_NONE, FAULT_CORRUPT, FAULT_DOUBLE, FAULT_SWAP, FAULT_DROP };

struct options {
	uint64_t messages; /* total of all ranks and threads; fewer if the time is over earlier */
	uint64_t seed;
	uint64_t largest_bytes;
	double seconds;
	double timeout_seconds; /* after this time without any message, missing messages count as lost */
	int threads;
	enum fault fault;
	enum lane fault_lane;
};

/* Returns false if the arguments are invalid. */
bool options_read(struct options *options, int count, char **words);

const char *options_usage(void);

#endif
