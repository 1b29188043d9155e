/*
 * Checks whether received messages are the expected ones. On some lanes, each receive is posted for one message. On the
 * other lanes, each receive matches all messages of a source. The messages arrive in the order in which they were sent,
 * because messages do not overtake each other (MPI 4.0, 3.5). So the next message is known there too.
 */
#include "worker.h"
#include "message.h"
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { WHY_BYTES = 500 };

static size_t bytes_in(const MPI_Status *status)
{
	int count;

	MPI_Get_count(status, MPI_BYTE, &count);
	return count < 0 ? SIZE_MAX : (size_t)count;
}

/* Ends the run if a receive has failed. A message that was too long may have overwritten other memory. */
static void require_success(struct worker *worker, const struct stream *stream, uint64_t sequence,
			    const MPI_Status *status)
{
	char text[MPI_MAX_ERROR_STRING];
	int length;

	if (status->MPI_ERROR == MPI_SUCCESS)
		return;
	MPI_Error_string(status->MPI_ERROR, text, &length);
	report_message(worker, stream, sequence, "expected %zu bytes, got %s", plan_of(stream, sequence).bytes, text);
	MPI_Abort(MPI_COMM_WORLD, EXIT_FAILURE);
}

/*
 * Returns the sequence number of a received message, according to its header. Returns the expected number if the
 * message is not part of the stream.
 */
static uint64_t identify(const struct inbound *in, uint64_t sequence, const MPI_Status *status,
			 const unsigned char *bytes)
{
	char why[WHY_BYTES];
	uint64_t number_in_header;

	if (bytes_in(status) < sizeof(struct header))
		return sequence;
	memcpy(&number_in_header, bytes, sizeof number_in_header);
	if (number_in_header >= in->planned || plan_of(&in->stream, number_in_header).bytes != bytes_in(status))
		return sequence;
	return message_is(bytes, &in->stream, number_in_header, why, sizeof why) ? number_in_header : sequence;
}

/* Returns true if the message is the expected one. Otherwise, `why` describes the expected and the received message. */
static bool is_expected(const struct inbound *in, uint64_t sequence, const MPI_Status *status,
			const unsigned char *bytes, char *why)
{
	struct plan plan = plan_of(&in->stream, sequence);
	uint64_t all = in->is_final ? in->final : in->planned;

	if (sequence >= all)
		snprintf(why, WHY_BYTES, "expected no more than %" PRIu64 ", got one more, tag %d, %zu bytes", all,
			 status->MPI_TAG, bytes_in(status));
	else if (status->MPI_SOURCE != in->stream.source || status->MPI_TAG != plan.tag ||
		 bytes_in(status) != plan.bytes)
		snprintf(why, WHY_BYTES, "expected source %d, tag %d, %zu bytes, got source %d, tag %d, %zu bytes",
			 in->stream.source, plan.tag, plan.bytes, status->MPI_SOURCE, status->MPI_TAG,
			 bytes_in(status));
	else
		return message_is(bytes, &in->stream, sequence, why, WHY_BYTES);
	return false;
}

uint64_t examine(struct worker *worker, struct inbound *in, uint64_t sequence, const MPI_Status *status,
		 const unsigned char *bytes)
{
	char why[WHY_BYTES];
	uint64_t actual;

	require_success(worker, &in->stream, sequence, status);
	worker->received++;
	worker->received_bytes += bytes_in(status);
	if (is_expected(in, sequence, status, bytes, why))
		return sequence;
	actual = identify(in, sequence, status, bytes);
	if (actual == sequence)
		report_message(worker, &in->stream, sequence, "%s", why);
	else
		report_message(worker, &in->stream, sequence, "%s: it is that with sequence %" PRIu64, why, actual);
	return actual;
}

/* Returns the next message of a source that a receive for this tag can get. */
static uint64_t *expected(struct inbound *in, int tag)
{
	return in->stream.lane == LANE_ANY_SOURCE ? &in->next_of[tag % CLASS_TAGS] : &in->next;
}

static void advance(struct inbound *in, int tag)
{
	uint64_t *next = expected(in, tag);

	in->received++;
	++*next;
	if (in->stream.lane == LANE_ANY_SOURCE)
		*next = plan_next_with_tag(&in->stream, *next, tag % CLASS_TAGS);
}

/* Reports each error only once. Skipped messages count as received from then on. A repeated message does not count. */
void examine_in_order(struct worker *worker, enum lane lane, const MPI_Status *status, const unsigned char *bytes)
{
	struct inbound *in = inbound_of(worker, status->MPI_SOURCE, lane);
	uint64_t *next = expected(in, status->MPI_TAG);
	uint64_t actual = examine(worker, in, *next, status, bytes);

	while (*next <= actual)
		advance(in, status->MPI_TAG);
}
