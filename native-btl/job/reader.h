/*
 * Reads a standard stream into payloads of FRAME_DATA. A payload consists of pieces: a length of 4 bytes, and the bytes.
 * The peer writes each piece with one call. Other processes may write to the same file between two pieces, so a piece
 * must not end within a write of the job.
 */
#ifndef FULCRUM_READER_H
#define FULCRUM_READER_H

#include <sys/types.h>

#include "channel.h"

#define PIECE_HEAD_BYTES sizeof(uint32_t)

/* Max size of an incomplete line that waits for its end. */
#define MAX_REST_BYTES (MAX_PAYLOAD_BYTES / 2 - PIECE_HEAD_BYTES)

enum read_unit {
	READ_BYTES,  /* for the input, which only the job reads */
	READ_WRITES, /* for an output to a pipe, where only writes of at most PIPE_BUF bytes are atomic */
	READ_LINES,  /* for an output to a file or a terminal, where all writes are atomic */
};

struct reader {
	int fd;
	enum read_unit unit;
	int buffer_pipe[2]; /* for READ_WRITES: a pipe with room for one buffer */
	int64_t read_bytes;
	size_t rest_bytes; /* for READ_LINES: size of the incomplete line in `rest` */
	char rest[MAX_REST_BYTES];
};

/* Prepares a reader. Except with READ_BYTES, `fd` must be a pipe that does not block. */
void reader_open(struct reader *reader, int fd, enum read_unit unit);

/* Fills a payload, and returns its length: 0 at the end of the stream, or -1 with errno. */
ssize_t reader_fill(struct reader *reader, char payload[MAX_PAYLOAD_BYTES]);

/* Fills a payload with the incomplete line, and returns its length. */
ssize_t reader_take_rest(struct reader *reader, char payload[MAX_PAYLOAD_BYTES]);

#endif
