/*
 * The connection between fulcrum-run and the fulcrum-job that runs its program on another node (runtime/cluster/protocols.md,
 * "Remote starts"). Any thread may send. Only one thread may receive.
 */
#ifndef FULCRUM_CHANNEL_H
#define FULCRUM_CHANNEL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "tls.h"

/* Max size of a payload. This is the kernel's limit for one argument or variable (MAX_ARG_STRLEN). */
#define MAX_PAYLOAD_BYTES (128 * 1024)

/* Number of standard streams: input, output and error. */
#define STREAMS 3

/*
 * frame                 from    sequence                      payload
 * FIND_LOCK             caller  offset, or its negation       path; succeeds if exactly this byte is locked (has_lock)
 * DIRECTORY             caller                                working directory
 * PROGRAM               caller  owner                         path; succeeds if it is executable and has this owner
 * REOPEN                caller  (open flags << 32) + stream   path
 * RESULT                job     0 or errno                    none; also sent once after the TLS handshake
 * ARGUMENT, VARIABLE    caller                                one argument of fulcrum-run; one variable
 * START                 caller                                struct job_start
 * STARTED               job     pid
 * DATA                  both    stream                        per write: length u32, bytes; empty at the stream's end
 * WRITTEN, CLOSED       both    stream                        none; answers DATA: send more; writing has failed
 * SIGNAL, GROUP_SIGNAL  caller  signal                        none; for the first process, or for its group
 * STOPPED               job
 * EXITED                job     status of wait(2)             struct job_end
 * DETACH                caller  1 for --nohup                 job id; the caller's node is being drained
 * DETACHED              job                                   none; the job now outlives the connection
 * MOVED                 job                                   none; the job has left, and the caller must disconnect
 */
enum frame_type {
	FRAME_OPEN = 1,
	FRAME_OPENED = 2,
	/* Requests before the start. FRAME_RESULT answers the first four. */
	FRAME_FIND_LOCK = 60,
	FRAME_DIRECTORY = 61,
	FRAME_PROGRAM = 62,
	FRAME_REOPEN = 63,
	FRAME_ARGUMENT = 64,
	FRAME_VARIABLE = 65,
	FRAME_START = 66,
	FRAME_RESULT = 67,
	FRAME_STARTED = 68,
	/* Frames while the job runs. */
	FRAME_DATA = 70,
	FRAME_WRITTEN = 71,
	FRAME_CLOSED = 72,
	FRAME_SIGNAL = 73,
	FRAME_STOPPED = 74,
	FRAME_EXITED = 75,
	FRAME_GROUP_SIGNAL = 76,

	/* Frames that prepare the switch-off of either node. */
	FRAME_DETACH = 77,
	FRAME_DETACHED = 78,
	FRAME_MOVED = 79,
};

/* How the job gets a standard stream. */
enum stream_mode { STREAM_CLOSED, STREAM_RELAYED, STREAM_REOPENED, STREAM_AS_OUTPUT };

/* Payload of FRAME_START. In the two sets, bit 0 stands for signal 1. */
struct job_start {
	uint64_t ignored_signals;
	uint64_t blocked_signals;
	int64_t offsets[STREAMS];
	uint32_t modes[STREAMS];
	uint32_t umask;
	uint32_t is_pipe[STREAMS]; /* true if the caller's stream is a pipe or a socket */
	uint32_t leads_group;	   /* true if the caller leads its process group */
};

/* Payload of FRAME_EXITED. */
struct job_end {
	int64_t offsets[STREAMS]; /* file offsets of the reopened streams */
	int64_t input_bytes;	  /* number of relayed bytes that the job has read */
	int64_t output_continues; /* true if children of the job still have a relayed output open */
};

struct frame {
	enum frame_type type;
	int64_t number; /* the sequence field of the header */
	size_t length;
	char payload[MAX_PAYLOAD_BYTES + 1]; /* followed by a zero byte */
};

/* Connects to a stream port and starts TLS. Each later step times out after 20 s. Returns false with errno. */
bool channel_connect(const char *host, const char *port, const char *token);

/* Uses a connected socket. Each later step times out after 20 s. */
void channel_adopt(int socket);

/* Starts TLS with the caller of channel_connect. Returns false with errno. */
bool channel_accept(const char key[TLS_KEY_BYTES]);

/* Ends the timeout. From now on, only a peer that does not answer the kernel's probes for 300 s counts as gone. */
void channel_wait_without_timeout(void);

void channel_close(void);

/* Ends the connection. Other threads may still use it. */
void channel_cut(void);

/* Sends a frame. Returns false with errno. */
bool channel_send(enum frame_type type, int64_t number, const void *payload, size_t length);

/* Returns the next frame, which is valid until the next call. Returns NULL with errno. */
const struct frame *channel_receive(void);

/* Receives the next frame, and returns its number. Returns -1 with errno if the frame has another type. */
int64_t channel_expect(enum frame_type type);

/* Sends a request about a path. Returns true if the peer has carried it out, or false with the peer's errno. */
bool channel_request(enum frame_type type, int64_t number, const char *path);

#endif
