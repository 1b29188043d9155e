/*
 * A worker is one thread of a rank. Each worker has its own communicators, and exchanges messages only with the threads
 * of the same number. A worker never waits in a call. In each turn, it checks all its requests, probes for messages,
 * sends messages, and continues the current round of collective operations.
 */
#ifndef WORKER_H
#define WORKER_H

#include "plan.h"
#include <mpi.h>
#include <signal.h>
#include <stdatomic.h>

/* Set by a signal. Rank 0 then informs all ranks that the time is over. */
extern volatile sig_atomic_t worker_finish_requested;

enum {
	BATCH = 8,          /* receives that are posted together per source, in another order */
	ANY_TAG_POSTED = 4, /* receives posted per source */
	ANY_POSTED = 8,     /* receives posted for all sources */
	CLASS_POSTED = 4,   /* receives posted per tag */
	RINGS = CLASS_TAGS + 1,
	SENDS = 48, /* max number at the same time, without persistent requests */
	/* One of this many sends ends only when its receive has begun. This limits how far a sender is ahead. */
	ACKNOWLEDGED_EVERY = 16,
};

/* A slot describes one request. The request has the same index in the worker's requests. */
struct slot {
	bool is_send, is_acknowledged, is_strided;
	bool is_under_way; /* for sends: not ended yet */
	bool is_complete;  /* for receives of a ring: ended, but must wait for earlier receives */
	enum lane lane;
	int peer, tag;
	int ring; /* number of the ring, if the peer is MPI_ANY_SOURCE */
	uint64_t sequence;
	unsigned char *buffer;
	size_t bytes; /* for receives: size of the buffer */
	MPI_Status status;
};

/* Receives that match the same messages. They get the messages in the order in which they were posted. */
struct ring {
	int first, count, head;
};

struct outbound {
	struct stream stream;
	uint64_t planned, sent;
	bool is_unacknowledged;
	bool is_doubled; /* the fault has already sent the first of two copies */
	uint64_t fault_first, fault_second;
};

struct inbound {
	struct stream stream;
	uint64_t planned; /* max number of messages that can arrive */
	uint64_t posted;
	uint64_t received;
	uint64_t next;                /* next message, if receives match in the order of the stream */
	uint64_t next_of[CLASS_TAGS]; /* next message per tag, if this is true only per tag */
	uint64_t final;               /* number of sent messages, after the source has reported it as final */
	bool is_final;
	int open; /* number of posted receives */
};

/* A round of collective operations, see rounds.c. */
struct round {
	uint64_t number;
	MPI_Request requests[3];
	uint64_t *given, *sums, *words_out, *words_in, *cast;
	int *counts_out, *counts_in, *places;
	double began;
	bool is_under_way;
};

struct totals {
	_Atomic uint64_t messages, bytes;
};

struct worker {
	const struct options *options;
	int rank, ranks, thread;
	MPI_Comm lanes[LANES], collective;
	MPI_Datatype strided;
	struct outbound *out; /* by peer and lane */
	struct inbound *in;
	int slots_used;
	struct slot *slots;
	MPI_Request *requests;
	int *done;
	MPI_Status *statuses;
	struct ring rings[RINGS];
	int free_sends[SENDS], free_count;
	int *live, live_count; /* streams with more messages to send */
	size_t bytes_under_way;
	int sends_under_way;
	uint64_t random;
	int lines; /* number of printed errors */
	struct round round;
	uint64_t sent, received, received_bytes, errors, probes;
	double began, now, last_arrival, last_line;
	uint64_t arrivals_seen;
	bool is_sending_over; /* the time of a rank is over */
	bool is_over;
	struct totals *totals; /* per thread: the totals of all ranks */
};

static inline struct inbound *inbound_of(struct worker *worker, int source, enum lane lane)
{
	return &worker->in[source * LANES + (int)lane];
}

/* worker.c */
void worker_open(struct worker *worker, const struct options *options, int thread, struct totals *totals);
void worker_run(struct worker *worker);
void worker_close(struct worker *worker);

/* report.c: prints errors on standard error and counts them */
void report(struct worker *worker, const char *format, ...) __attribute__((format(printf, 2, 3)));
void report_message(struct worker *worker, const struct stream *stream, uint64_t sequence, const char *format, ...)
	__attribute__((format(printf, 4, 5)));

/* Ends the run if a call has failed. */
void must(struct worker *worker, int result, const char *call);

/* send.c */
void send_open(struct worker *worker);
void send_some(struct worker *worker);
void send_ended(struct worker *worker, int index, const MPI_Status *status);
bool send_is_over(const struct worker *worker);

/* receive.c */
void receive_open(struct worker *worker);
void receive_ended(struct worker *worker, int index, const MPI_Status *status);
void receive_probed(struct worker *worker);
bool receive_is_over(const struct worker *worker);

/*
 * examine.c: checks whether a message is the expected one and in the right order. Returns the sequence number of the
 * received message, as far as it can be determined.
 */
uint64_t examine(struct worker *worker, struct inbound *in, uint64_t sequence, const MPI_Status *status,
		 const unsigned char *bytes);
void examine_in_order(struct worker *worker, enum lane lane, const MPI_Status *status, const unsigned char *bytes);

/* end.c */
void end_lanes(struct worker *worker);
void end_lost(struct worker *worker);

/* rounds.c */
void rounds_open(struct worker *worker);
void rounds_advance(struct worker *worker);
void rounds_close(struct worker *worker);

#endif
