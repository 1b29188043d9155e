/*
 * Relays standard streams over the channel, with one thread per stream on each side. A stream has at most one frame on
 * its way. So a slow reader blocks neither the other streams nor the signals, and memory stays bounded.
 */
#ifndef FULCRUM_RELAY_H
#define FULCRUM_RELAY_H

#include "channel.h"

/* Starts a thread with a small stack. Ends the process with a message if this fails. */
void start_thread(void *(*function)(void *), void *argument);

/* Sends the data of a descriptor to the peer. If the peer can write no more, a descriptor above 2 is closed. */
void relay_from(int stream, int fd);

/* Writes the peer's data to a descriptor. At the end of the data, a descriptor above 2 is closed. */
void relay_to(int stream, int fd);

/* Handles FRAME_DATA, FRAME_WRITTEN and FRAME_CLOSED, and ignores other frames. Never blocks. */
void relay_handle(const struct frame *frame);

/* Waits until the peer has written all data of a stream that relay_from has started. */
void relay_await_end(int stream);

/* Stops a stream for good, and returns the number of bytes written. Its descriptor must be one that does not block. */
int64_t relay_stop(int stream);

/* Returns the errno of the write that has ended a stream, or 0. */
int relay_write_error(int stream);

#endif
