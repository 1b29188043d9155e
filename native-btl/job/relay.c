#define _GNU_SOURCE
#include "relay.h"

#include <err.h>
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <string.h>
#include <sysexits.h>
#include <unistd.h>

#define STACK_BYTES (256 * 1024)
#define BACKGROUND_POLL_MICROS 200000

static struct stream {
	bool started;
	int fd;
	pthread_mutex_t fd_lock; /* held during each read and write */
	sem_t received;		 /* posted for each frame of the peer */
	sem_t ended;
	bool peer_closed;
	_Atomic int write_error;
	int64_t written_bytes;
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

static void *finish(struct stream *stream)
{
	if (stream->fd >= STREAMS)
		close(stream->fd);
	sem_post(&stream->ended);
	return NULL;
}

static void *send_data(void *argument)
{
	struct stream *stream = argument;

	while (!stream->peer_closed) {
		pthread_mutex_lock(&stream->fd_lock);
		ssize_t got = read(stream->fd, stream->data, sizeof(stream->data));

		pthread_mutex_unlock(&stream->fd_lock);
		if (got < 0 && await_retry(stream->fd, POLLIN))
			continue;
		if (got < 0)
			warn("cannot read the input of the job");
		if (!channel_send(FRAME_DATA, stream - streams, stream->data, got > 0 ? (size_t)got : 0) || got <= 0)
			break;
		await(&stream->received);
	}
	return finish(stream);
}

static bool write_frame(struct stream *stream)
{
	for (size_t done = 0; done < stream->length;) {
		pthread_mutex_lock(&stream->fd_lock);
		ssize_t written = write(stream->fd, stream->data + done, stream->length - done);

		if (written > 0) {
			done += (size_t)written;
			stream->written_bytes += written;
		}
		pthread_mutex_unlock(&stream->fd_lock);
		if (written < 0 && !await_retry(stream->fd, POLLOUT))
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
	return finish(stream);
}

static void start(struct stream *stream, int fd, void *(*function)(void *))
{
	stream->started = true;
	stream->fd = fd;
	pthread_mutex_init(&stream->fd_lock, NULL);
	sem_init(&stream->received, 0, 0);
	sem_init(&stream->ended, 0, 0);
	start_thread(function, stream);
}

void relay_from(int stream, int fd)
{
	start(&streams[stream], fd, send_data);
}

void relay_to(int stream, int fd)
{
	start(&streams[stream], fd, write_data);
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

void relay_await_end(int stream)
{
	await(&streams[stream].ended);
}

int64_t relay_stop(int stream)
{
	pthread_mutex_lock(&streams[stream].fd_lock);
	return streams[stream].written_bytes;
}

int relay_write_error(int stream)
{
	return streams[stream].write_error;
}
