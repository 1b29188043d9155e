/*
 * The plan of all messages. A stream consists of all messages that one thread of a rank sends to the same thread of
 * another rank on one lane. Each message is computed from the seed and its position in the stream. So the receiver
 * knows all expected messages.
 */
#ifndef PLAN_H
#define PLAN_H

#include "options.h"

enum {
	FIXED_ROOM_BYTES = 64 << 10, /* size of a receive that may match messages of several sizes */
	STRIDE_USED_BYTES = 24,      /* bytes that a strided message uses in each step in memory */
	STRIDE_BYTES = 40,           /* length of a step, including the hole after the used bytes */
	CLASS_TAGS = 4,              /* tags 0 to 3 of the lane that is received only by tag */
	MAX_TAG = 32766,             /* MPI guarantees tags up to 32767; the last one ends each lane */
	END_TAG = 32767,
};

struct stream {
	uint64_t key;
	uint64_t largest_bytes;
	int source, destination, thread;
	enum lane lane;
};

struct plan {
	size_t bytes;
	int tag;
	bool strided_out, strided_in; /* in the memory of the sender, and of the receiver */
};

void stream_open(struct stream *stream, const struct options *options);

struct plan plan_of(const struct stream *stream, uint64_t sequence);

/* Returns the first message with this tag, beginning with the message `sequence`. */
uint64_t plan_next_with_tag(const struct stream *stream, uint64_t sequence, int tag);

/* Returns the number of messages of a stream, if the run is not ended early. */
uint64_t stream_length(const struct stream *stream, const struct options *options, int ranks);

#endif
