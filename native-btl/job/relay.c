#define _GNU_SOURCE
#include "relay.h"

#include <err.h>
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sysexits.h>
#include <time.h>
#include <unistd.h>

#define STACK_BYTES (256 * 1024)
#define BACKGROUND_POLL_MICROS 200000

/* An incomplete line waits this long for its end. */
#define REST_TIMEOUT_MILLIS 1000

static struct stream {
	bool started;
	int fd;
	void (*release)(int fd);
	sem_t received; /* posted for each frame of the peer */
	_Atomic bool peer_closed;
	_Atomic int write_error;
	_Atomic int file; /* receives the data instead of the peer, unless it is 0 */
	_Atomic bool awaits_peer;
	pthread_mutex_t lock; /* held during each read and write, and for the next four fields */
	pthread_cond_t changed;
	_Atomic bool ended;
	int64_t written_bytes; /* by this side, or by the peer */
	struct reader reader;
	size_t length;
	char data[MAX_PAYLOAD_BYTES];
} streams[STREAMS];

void start_thread(void *(*function)(void *), void *argument)
{
	pthread_attr_t attributes;
	pthread_t thread;

	pthread_attr_init(&attributes);
	pthread_attr_setstacksize(&attributes, STACK_BYTES);
	errno = pthread_create(&thread, &attributes, function, argument);
	if (errno != 0)
		err(EX_OSERR, "cannot start a thread");
	pthread_attr_destroy(&attributes);
}

static void await(sem_t *semaphore)
{
	while (sem_wait(semaphore) != 0)
		;
}

/* After a failed read or write, waits until the call is worth repeating. Returns false if the error is final. */
static bool await_retry(int fd, short event)
{
	struct pollfd ready = {.fd = fd, .events = event};
	int error = errno;

	if (error == EAGAIN)
		poll(&ready, 1, -1);
	/* SIGTTIN is blocked. So a read of the terminal fails while this process is in the background. */
	if (error == EIO && event == POLLIN && tcgetpgrp(fd) > 0) {
		usleep(BACKGROUND_POLL_MICROS);
		return true;
	}
	errno = error;
	return error == EAGAIN || error == EINTR;
}

static void finish(struct stream *stream)
{
	pthread_mutex_lock(&stream->lock);
	if (!stream->ended)
		stream->release(stream->fd);
	stream->ended = true;
	pthread_cond_broadcast(&stream->changed);
	pthread_mutex_unlock(&stream->lock);
}

/* Waits for data, and returns the length of the next payload; 0 at the end. The lock is free during the wait. */
static size_t read_payload(struct stream *stream)
{
	struct pollfd ready = {.fd = stream->fd, .events = POLLIN};
	ssize_t length;

	do {
		int events = poll(&ready, 1, stream->reader.rest_bytes > 0 ? REST_TIMEOUT_MILLIS : -1);

		pthread_mutex_lock(&stream->lock);
		length = stream->ended ? 0 : (events == 0 ? reader_take_rest : reader_fill)(&stream->reader, stream->data);
		pthread_mutex_unlock(&stream->lock);
	} while (length < 0 && await_retry(stream->fd, POLLIN));
	if (length < 0)
		warn("cannot read the input of the job");
	return length < 0 ? 0 : (size_t)length;
}

static bool write_frame(struct stream *stream);

/* Gives the next payload to the peer or to the file. Returns false at the end. */
static bool pass_on(struct stream *stream)
{
	stream->length = read_payload(stream);
	stream->awaits_peer = true; /* before the check of the file, which another thread may set */
	if (stream->file != 0 && stream->length > 0) {
		stream->awaits_peer = false;
		return write_frame(stream);
	}
	if (!channel_send(FRAME_DATA, stream - streams, stream->data, stream->length) || stream->length == 0)
		return false;
	await(&stream->received);
	stream->awaits_peer = false;
	return true;
}

static void *send_data(void *argument)
{
	struct stream *stream = argument;

	while (!stream->peer_closed && pass_on(stream)) {
		pthread_mutex_lock(&stream->lock);
		stream->written_bytes = stream->reader.read_bytes - (int64_t)stream->reader.rest_bytes;
		pthread_cond_broadcast(&stream->changed);
		pthread_mutex_unlock(&stream->lock);
	}
	finish(stream);
	return NULL;
}

static bool write_piece(struct stream *stream, const char *piece, size_t length)
{
	for (size_t done = 0; done < length;) {
		pthread_mutex_lock(&stream->lock);
		errno = EPIPE;
		ssize_t written = stream->ended ? -1 : write(stream->file ?: stream->fd, piece + done, length - done);

		if (written > 0) {
			done += (size_t)written;
			stream->written_bytes += written;
		}
		pthread_mutex_unlock(&stream->lock);
		if (written < 0 && !await_retry(stream->fd, POLLOUT))
			return false;
	}
	return true;
}

static bool write_frame(struct stream *stream)
{
	uint32_t length;

	for (size_t at = PIECE_HEAD_BYTES; at <= stream->length; at += length + PIECE_HEAD_BYTES) {
		memcpy(&length, stream->data + at - PIECE_HEAD_BYTES, sizeof(length));
		errno = EPROTO;
		if (length > stream->length - at || !write_piece(stream, stream->data + at, length))
			return false;
	}
	return true;
}

static void *write_data(void *argument)
{
	struct stream *stream = argument;

	for (await(&stream->received); stream->length > 0; await(&stream->received)) {
		if (!write_frame(stream)) {
			stream->write_error = errno;
			channel_send(FRAME_CLOSED, stream - streams, NULL, 0);
			break;
		}
		channel_send(FRAME_WRITTEN, stream - streams, NULL, 0);
	}
	finish(stream);
	return NULL;
}

static void start(struct stream *stream, int fd, void (*release)(int fd), void *(*function)(void *))
{
	stream->started = true;
	stream->fd = fd;
	stream->release = release;
	pthread_mutex_init(&stream->lock, NULL);
	pthread_cond_init(&stream->changed, NULL);
	sem_init(&stream->received, 0, 0);
	start_thread(function, stream);
}

void relay_from(int stream, int fd, enum read_unit unit, void (*release)(int fd))
{
	reader_open(&streams[stream].reader, fd, unit);
	start(&streams[stream], fd, release, send_data);
}

void relay_to(int stream, int fd, void (*release)(int fd))
{
	start(&streams[stream], fd, release, write_data);
}

void relay_handle(const struct frame *frame)
{
	struct stream *stream;

	if (frame->number < 0 || frame->number >= STREAMS || !streams[frame->number].started)
		return;
	stream = &streams[frame->number];
	if (frame->type == FRAME_DATA) {
		memcpy(stream->data, frame->payload, frame->length);
		stream->length = frame->length;
	} else if (frame->type == FRAME_CLOSED) {
		stream->peer_closed = true;
	} else if (frame->type != FRAME_WRITTEN) {
		return;
	}
	sem_post(&stream->received);
}

bool relay_flush(int number)
{
	struct stream *stream = &streams[number];
	struct pollfd hangup = {.fd = stream->fd};
	int64_t goal = INT64_MAX;
	int unread;
	bool open;

	pthread_mutex_lock(&stream->lock);
	if (!stream->ended && poll(&hangup, 1, 0) == 0 && ioctl(stream->fd, FIONREAD, &unread) == 0)
		goal = stream->reader.read_bytes + unread;
	while (!stream->ended && stream->written_bytes < goal)
		pthread_cond_wait(&stream->changed, &stream->lock);
	open = !stream->ended;
	pthread_mutex_unlock(&stream->lock);
	return open;
}

void relay_await_end(int number, int seconds)
{
	struct stream *stream = &streams[number];
	struct timespec deadline;
	int error = 0;

	clock_gettime(CLOCK_REALTIME, &deadline);
	deadline.tv_sec += seconds;
	if (!stream->started)
		return;
	pthread_mutex_lock(&stream->lock);
	while (!stream->ended && error == 0)
		error = seconds == 0 ? pthread_cond_wait(&stream->changed, &stream->lock)
				     : pthread_cond_timedwait(&stream->changed, &stream->lock, &deadline);
	pthread_mutex_unlock(&stream->lock);
}

bool relay_is_open(int stream)
{
	return streams[stream].started && !streams[stream].ended;
}

bool relay_awaits_peer(int stream)
{
	return streams[stream].awaits_peer;
}

void relay_divert(int stream, int file)
{
	streams[stream].file = file;
}

bool await_drain(void)
{
	siginfo_t info;
	sigset_t drain;

	sigemptyset(&drain);
	sigaddset(&drain, SIGPWR);
	while (sigwaitinfo(&drain, &info) < 0 || info.si_code != SI_QUEUE)
		;
	return info.si_int != 0;
}

int64_t relay_stop(int stream)
{
	finish(&streams[stream]);
	return streams[stream].written_bytes;
}

int relay_write_error(int stream)
{
	return streams[stream].write_error;
}
