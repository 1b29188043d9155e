/*
 * The sink asks for the bytes from a position, and the source answers. The source removes bytes from its stream only
 * when the sink asks for later ones. So the runtimes between them may lose or repeat any packet.
 */
#define _GNU_SOURCE
#include "pump.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

/* These numbers and layouts are also in Pump.java. The runtime copies the descriptors 12 and 14. */
enum { STREAM = 10, PACKETS = 11, QUESTIONS = 13, DATA_BYTES = 64 << 10 };
enum kind {
	CONNECTED, /* from the runtime: packets may have been lost */
	GONE,	   /* the other pump has ended, or no longer needs this pump */
	FREE,	   /* from the runtime at the caller's end: frees the job from the stream */
	STOP,	   /* from the runtime at the job's end: the job has ended, and needs no more input */
	READ,	   /* from the sink */
	DIVERT,	   /* from the sink: the bytes from this position on belong into the output file */
	CLOSED,	   /* from the sink: takes no bytes from this position on */
	DATA,	   /* from the source; without bytes, the end of the stream */
	REFUSED,   /* from the source: cannot open the output file */
};
struct packet {
	int64_t kind, position;
	char data[DATA_BYTES];
};
struct state {
	int64_t question, position, unread_bytes, is_diverted;
};

enum { HEAD_BYTES = offsetof(struct packet, data), MIN_PAUSE_MICROS = 50, MAX_PAUSE_MICROS = 200000 };

static struct pump pump;
static mode_t type;
static struct packet received;
static char bytes[DATA_BYTES];
static size_t byte_count; /* in a sink, bytes to write; in a source, bytes that were taken from a terminal */
static int output_file = -1;
static bool has_write_error;

static void send_packet(enum kind kind, size_t length)
{
	int64_t head[] = {kind, pump.position};
	struct iovec parts[] = {{head, sizeof(head)}, {bytes, length}};

	sendmsg(PACKETS, &(struct msghdr){.msg_iov = parts, .msg_iovlen = 2}, MSG_NOSIGNAL);
}

static int unread_bytes(void)
{
	int count = 0;

	ioctl(STREAM, FIONREAD, &count);
	return count;
}

static void drop_bytes(size_t count)
{
	byte_count -= count;
	memmove(bytes, bytes + count, byte_count);
}

/* Copies from the job's pipe to the output file. Returns the number of bytes, or 0 at the end and after an error. */
static ssize_t copy_to_file(void)
{
	ssize_t got = read(STREAM, bytes, sizeof(bytes));

	if (got <= 0 || write(output_file, bytes, (size_t)got) != got)
		return 0;
	pump.position += got;
	return got;
}

static void answer_question(void)
{
	int64_t question = 0;

	recv(QUESTIONS, &question, sizeof(question), 0);
	if (output_file >= 0) {
		for (int64_t end = pump.position + unread_bytes(); pump.position < end && copy_to_file() > 0;)
			;
		fsync(output_file);
	}
	struct state state = {question, pump.position, unread_bytes(), output_file >= 0};

	send(QUESTIONS, &state, sizeof(state), MSG_NOSIGNAL | MSG_DONTWAIT);
}

/*
 * Waits for a packet, for events of the stream unless `events` is 0, or for a timeout unless that is 0. Returns the
 * length of a packet's data, or -1.
 */
static ssize_t await(short events, long micros, short *found)
{
	struct pollfd ready[] = {{PACKETS, POLLIN, 0}, {QUESTIONS, POLLIN, 0}, {events != 0 ? STREAM : -1, events, 0}};
	ssize_t length = 0;

	ppoll(ready, 3, micros == 0 ? NULL : &(struct timespec){.tv_nsec = micros * 1000}, NULL);
	*found = 0;
	if (ready[1].revents != 0)
		answer_question();
	else if (ready[0].revents != 0)
		length = recv(PACKETS, &received, sizeof(received), 0);
	else
		*found = ready[2].revents;
	return MAX(-1, length - HEAD_BYTES);
}

/* The pump is in no session of the terminal. So it must itself leave the input to the shell or to other jobs. */
static bool is_in_background(void)
{
	char text[512] = "";
	int group, foreground, fd;

	snprintf(text, sizeof(text), "/proc/%d/stat", (int)pump.stub);
	fd = open(text, O_RDONLY);
	bool is_known = read(fd, text, sizeof(text) - 1) > 0 &&
			sscanf(strrchr(text, ')'), ") %*c %*d %d %*d %*d %d", &group, &foreground) == 2;

	close(fd);
	return !is_known || (foreground > 0 && foreground != group);
}

/* Copies the next bytes of a readable stream. They stay for the caller's next command, except in a terminal. */
static ssize_t peek(const int copy[2])
{
	ssize_t got;

	if (S_ISREG(type))
		return pread(STREAM, bytes, sizeof(bytes), lseek(STREAM, 0, SEEK_CUR));
	if (S_ISSOCK(type))
		return recv(STREAM, bytes, sizeof(bytes), MSG_PEEK | MSG_DONTWAIT);
	if (S_ISFIFO(type)) {
		got = tee(STREAM, copy[1], sizeof(bytes), SPLICE_F_NONBLOCK);
		return got > 0 ? read(copy[0], bytes, sizeof(bytes)) : got;
	}
	got = read(STREAM, bytes, sizeof(bytes));
	byte_count = (size_t)MAX(0, got);
	return got;
}

static void consume_until(int64_t position)
{
	int64_t left = position - pump.position;

	if (S_ISCHR(type))
		drop_bytes(MIN(byte_count, (size_t)left));
	else if (S_ISREG(type))
		lseek(STREAM, left, SEEK_CUR);
	else
		for (ssize_t got = 1; left > 0 && got > 0 && unread_bytes() > 0; left -= got)
			got = read(STREAM, bytes, MIN(sizeof(bytes), (size_t)left));
	pump.position = position;
}

/* Writes all further output to the output file. Returns only if there is no such file. */
static void divert(void)
{
	short found;

	if (pump.stub == 0)
		output_file = open(pump.output_name, O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW, 0600);
	if (output_file < 0)
		return;
	send_packet(GONE, 0);
	do
		if (await(POLLIN, 0, &found) >= 0 && received.kind == CONNECTED)
			send_packet(GONE, 0);
	while (found == 0 || copy_to_file() > 0);
	_exit(0);
}

/* Returns whether the sink now waits for bytes. */
static bool handle_in_source(bool is_asked)
{
	if (received.kind == GONE)
		divert();
	if (received.kind == GONE || (received.kind == FREE && (S_ISCHR(type) || unread_bytes() == 0)))
		_exit(0);
	if (received.kind < READ || received.position < pump.position)
		return is_asked;
	consume_until(received.position);
	if (received.kind == CLOSED)
		_exit(0);
	if (received.kind == DIVERT) {
		divert();
		send_packet(REFUSED, 0);
		return false;
	}
	if (byte_count > 0)
		send_packet(DATA, byte_count);
	return byte_count == 0;
}

static void run_source(void)
{
	bool is_asked = false, pauses = false;
	int copy[2];
	short found;

	if (pipe(copy) != 0)
		return;
	for (;;) {
		if (await(is_asked && !pauses ? POLLIN : 0, pauses ? MAX_PAUSE_MICROS : 0, &found) >= 0)
			is_asked = handle_in_source(is_asked);
		pauses = found == POLLIN && S_ISCHR(type) && is_in_background();
		if (found != 0 && !pauses) {
			ssize_t got = peek(copy);

			is_asked = got < 0 && errno == EAGAIN;
			if (!is_asked)
				send_packet(DATA, (size_t)MAX(0, got));
		}
	}
}

/* A write of this size does not block. Other jobs may write to the same pipe, so it ends with a line if possible. */
static size_t piece_length(void)
{
	const char *newline;

	if (pump.stub == 0 || S_ISREG(type) || byte_count <= PIPE_BUF)
		return byte_count;
	newline = memrchr(bytes, '\n', PIPE_BUF);
	return newline == NULL ? PIPE_BUF : (size_t)(newline + 1 - bytes);
}

/* Returns the sink's next request. After an error such as a full disk, the output file can still take the bytes. */
static enum kind write_piece(void)
{
	ssize_t written = write(STREAM, bytes, piece_length());

	if (written < 0 && errno != EAGAIN) {
		byte_count = 0;
		has_write_error = true;
		return errno == EPIPE ? CLOSED : DIVERT;
	}
	pump.position += MAX(0, written);
	drop_bytes((size_t)MAX(0, written));
	return READ;
}

/* Returns whether the sink must send its request. After DIVERT, bytes on their way may also be in the output file. */
static bool handle_in_sink(enum kind *request, size_t length)
{
	bool is_next = received.kind == DATA && *request == READ && received.position == pump.position;

	if (received.kind == GONE)
		_exit(0);
	if (received.kind == STOP || (is_next && length == 0))
		*request = CLOSED;
	else if (received.kind == FREE && *request == READ)
		*request = DIVERT;
	else if (received.kind == REFUSED)
		*request = has_write_error ? CLOSED : READ;
	else if (!is_next && received.kind != CONNECTED)
		return false;
	byte_count = is_next ? length : 0;
	memcpy(bytes, received.data, byte_count);
	return true;
}

/* Returns when the stream has ended. At the job's end, the sink asks for more only when the job has read everything. */
static void fill_stream(void)
{
	enum kind request = READ;
	bool must_ask = false;
	long micros = 0;
	short found;

	while (request != CLOSED) {
		bool is_due = must_ask && byte_count == 0;
		bool waits_for_job = is_due && pump.stub == 0 && unread_bytes() > 0;

		micros = waits_for_job ? MIN(MAX_PAUSE_MICROS, micros + micros / 4 + MIN_PAUSE_MICROS) : 0;
		if (is_due && !waits_for_job) {
			send_packet(request, 0);
			must_ask = false;
		}
		ssize_t length = await(byte_count > 0 ? POLLOUT : S_ISFIFO(type) ? POLLERR : 0, micros, &found);

		if (length >= 0)
			must_ask |= handle_in_sink(&request, (size_t)length);
		else if (found != 0)
			request = byte_count > 0 ? write_piece() : CLOSED;
	}
}

static void run_sink(void)
{
	short found;

	fill_stream();
	pump.position -= pump.stub == 0 ? unread_bytes() : 0;
	close(STREAM);
	do {
		send_packet(CLOSED, 0);
		while (await(0, 0, &found) < 0)
			;
	} while (received.kind != GONE);
}

void pump_run(struct pump settings)
{
	struct stat stream;

	pump = settings;
	type = fstat(STREAM, &stream) == 0 ? stream.st_mode : 0;
	prctl(PR_SET_NAME, "fulcrum-pump");
	(pump.is_source ? run_source : run_sink)();
	_exit(0);
}
