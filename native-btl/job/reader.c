#define _GNU_SOURCE
#include "reader.h"

#include <err.h>
#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sysexits.h>
#include <unistd.h>

/* A pipe of 16 buffers is never full with fewer bytes. Only a full pipe splits a write. */
#define MIN_FULL_PIPE_BYTES (8 * PIPE_BUF)

void reader_open(struct reader *reader, int fd, enum read_unit unit)
{
	reader->fd = fd;
	reader->unit = unit;
	if (unit == READ_WRITES && (pipe2(reader->buffer_pipe, O_CLOEXEC) != 0 ||
				    fcntl(reader->buffer_pipe[0], F_SETPIPE_SZ, PIPE_BUF) < 0))
		err(EX_OSERR, "cannot create a pipe for the job");
}

/* Writes the head of a piece. Returns the size of the piece with its head, or 0 if the piece is empty. */
static ssize_t finish_piece(char *piece, size_t bytes)
{
	uint32_t length = (uint32_t)bytes;

	memcpy(piece, &length, sizeof(length));
	return bytes == 0 ? 0 : (ssize_t)(PIECE_HEAD_BYTES + bytes);
}

/* Makes one piece of each buffer of the pipe. The kernel never spreads a write of PIPE_BUF bytes over two buffers. */
static ssize_t read_writes(struct reader *reader, char *payload)
{
	size_t length = 0;

	while (length + PIECE_HEAD_BYTES + PIPE_BUF <= MAX_PAYLOAD_BYTES) {
		ssize_t got = splice(reader->fd, NULL, reader->buffer_pipe[1], NULL, PIPE_BUF, SPLICE_F_NONBLOCK);

		if (got > 0)
			got = read(reader->buffer_pipe[0], payload + length + PIECE_HEAD_BYTES, PIPE_BUF);
		if (got <= 0)
			return length > 0 ? (ssize_t)length : got;
		reader->read_bytes += got;
		length += (size_t)finish_piece(payload + length, (size_t)got);
	}
	return (ssize_t)length;
}

/* Makes one piece. If the job may be in the middle of a write, the incomplete last line waits for the next piece. */
static ssize_t read_piece(struct reader *reader, char *payload)
{
	char *data = payload + PIECE_HEAD_BYTES;
	size_t length = reader->rest_bytes;
	ssize_t got = read(reader->fd, data + length, MAX_PAYLOAD_BYTES - PIECE_HEAD_BYTES - length);
	const char *newline;

	if (got < 0)
		return -1;
	memcpy(data, reader->rest, length);
	reader->read_bytes += got;
	reader->rest_bytes = 0;
	length += (size_t)got;
	newline = reader->unit == READ_LINES && got >= MIN_FULL_PIPE_BYTES ? memrchr(data, '\n', length) : NULL;
	if (newline != NULL && (size_t)(data + length - newline) <= MAX_REST_BYTES) {
		reader->rest_bytes = (size_t)(data + length - (newline + 1));
		memcpy(reader->rest, newline + 1, reader->rest_bytes);
	}
	return finish_piece(payload, length - reader->rest_bytes);
}

ssize_t reader_fill(struct reader *reader, char payload[MAX_PAYLOAD_BYTES])
{
	return reader->unit == READ_WRITES ? read_writes(reader, payload) : read_piece(reader, payload);
}

ssize_t reader_take_rest(struct reader *reader, char payload[MAX_PAYLOAD_BYTES])
{
	size_t length = reader->rest_bytes;

	memcpy(payload + PIECE_HEAD_BYTES, reader->rest, length);
	reader->rest_bytes = 0;
	return finish_piece(payload, length);
}
