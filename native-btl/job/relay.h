/*
 * Relays standard streams over the channel, with one thread per stream on each side. A stream has at most one frame on
 * its way. So a slow reader blocks neither the other streams nor the signals, and memory stays bounded.
 */
#ifndef FULCRUM_RELAY_H
#define FULCRUM_RELAY_H

#include "channel.h"
#include "reader.h"

/* Starts a thread with a small stack. Ends the process with a message if this fails. */
void start_thread(void *(*function)(void *), void *argument);

/* Sends the data of a descriptor to the peer. Calls `release` at the end of the data, or if the peer can write no more. */
void relay_from(int stream, int fd, enum read_unit unit, void (*release)(int fd));

/* Writes the peer's data to a descriptor. Calls `release` at the end of the data, or if a write has failed. */
void relay_to(int stream, int fd, void (*release)(int fd));

/* Handles FRAME_DATA, FRAME_WRITTEN and FRAME_CLOSED, and ignores other frames. Never blocks. */
void relay_handle(const struct frame *frame);

/* Waits until the peer has written the data that is in a pipe now. Returns true if the pipe still has writers. */
bool relay_flush(int stream);

/* Waits for the end of a stream, at most `seconds` unless that is 0. Returns at once if the stream is not relayed. */
void relay_await_end(int stream, int seconds);

/* Returns true if a stream is relayed and has not ended. */
bool relay_is_open(int stream);

/* Returns true if the peer has not confirmed the last data of a stream. */
bool relay_awaits_peer(int stream);

/* Writes the further data of a stream to a file, instead of sending it. */
void relay_divert(int stream, int file);

/* Waits for the signal with which the runtime reports a drain of its node. Returns true for --nohup. */
bool await_drain(void);

/* Stops a stream for good, and returns the number of bytes written. */
int64_t relay_stop(int stream);

/* Returns the errno of the write that has ended a stream, or 0. */
int relay_write_error(int stream);

#endif
