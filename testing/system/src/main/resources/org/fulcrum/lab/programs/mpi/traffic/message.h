/*
 * A message consists of a header and words that only this message has. If a message is shorter than the header, it
 * contains only the beginning of the header. For an empty message, only tag and length can be checked.
 */
#ifndef MESSAGE_H
#define MESSAGE_H

#include "plan.h"

struct header {
	uint64_t sequence;
	uint64_t bytes;
	int32_t source, destination;
	int32_t tag;
	int32_t lane; /* the upper half contains the thread */
	uint64_t sum; /* sum of the words after the header */
};

/*
 * Allocates memory for a message. There is additional space at its end, because message_write can write beyond the
 * message.
 */
unsigned char *message_allocate(size_t bytes);

void message_write(unsigned char *to, const struct stream *stream, uint64_t sequence);

/* Returns true if the bytes are this message. Otherwise, `why` describes the differences. */
bool message_is(const unsigned char *bytes, const struct stream *stream, uint64_t sequence, char *why, size_t room);

/* Returns the size in memory of a strided message with this many bytes. */
size_t strided_extent(size_t bytes);

/* Prepares the memory for a strided message. Fills it with a value that must still be between the parts afterwards. */
void strided_clear(unsigned char *memory, size_t bytes);

void strided_spread(unsigned char *memory, const unsigned char *message, size_t bytes);

/* Collects the parts of a strided message. Returns false if the memory between the parts has changed. */
bool strided_gather(unsigned char *message, const unsigned char *memory, size_t bytes);

#endif
