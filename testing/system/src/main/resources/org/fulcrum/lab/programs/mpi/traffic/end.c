/*
 * The end of a run. All expected messages have arrived, and all ranks have agreed on this. There must be no other
 * messages now. To check this, each rank closes each lane to each rank with an end message, which cannot overtake
 * earlier messages.
 */
#include "worker.h"
#include "message.h"
#include <inttypes.h>
#include <stdlib.h>

static bool is_started(const struct worker *worker, const struct slot *slot)
{
	const struct inbound *in;

	if (slot->lane != LANE_PERSISTENT)
		return true;
	in = &worker->in[slot->peer * LANES + LANE_PERSISTENT];
	return in->received < in->planned;
}

/* Cancels a receive for a message that was never sent. */
static void cancel_receive(struct worker *worker, int index)
{
	MPI_Request *request = &worker->requests[index];
	MPI_Status status;
	int is_cancelled;

	must(worker, MPI_Cancel(request), "MPI_Cancel");
	MPI_Wait(request, &status);
	must(worker, MPI_Test_cancelled(&status, &is_cancelled), "MPI_Test_cancelled");
	if (!is_cancelled)
		report(worker, "from rank %d, lane %s: got a message with tag %d that was not expected",
		       status.MPI_SOURCE, lane_names[worker->slots[index].lane], status.MPI_TAG);
}

static void clear_slots(struct worker *worker)
{
	for (int i = 0; i < worker->slots_used; i++) {
		struct slot *slot = &worker->slots[i];

		if (worker->requests[i] != MPI_REQUEST_NULL) {
			if (!slot->is_send && is_started(worker, slot))
				cancel_receive(worker, i);
			if (worker->requests[i] != MPI_REQUEST_NULL)
				MPI_Request_free(&worker->requests[i]);
		}
		free(slot->buffer);
		slot->buffer = NULL;
	}
}

/* Receives the remaining messages of a source on a lane, up to the end message. */
static void receive_rest(struct worker *worker, int source, enum lane lane)
{
	MPI_Message message;
	MPI_Status status;
	int count;

	do {
		unsigned char *buffer;

		must(worker, MPI_Mprobe(source, MPI_ANY_TAG, worker->lanes[lane], &message, &status), "MPI_Mprobe");
		MPI_Get_count(&status, MPI_BYTE, &count);
		buffer = message_allocate((size_t)count);
		must(worker, MPI_Mrecv(buffer, count, MPI_BYTE, &message, &status), "MPI_Mrecv");
		free(buffer);
		if (status.MPI_TAG != END_TAG)
			report(worker, "from rank %d, lane %s: expected no more than %" PRIu64
			       ", got one more, tag %d, %d bytes", source, lane_names[lane],
			       inbound_of(worker, source, lane)->final, status.MPI_TAG, count);
	} while (status.MPI_TAG != END_TAG);
}

void end_lanes(struct worker *worker)
{
	int streams = worker->ranks * LANES;
	MPI_Request *ends = calloc((size_t)streams, sizeof *ends);

	clear_slots(worker);
	/* Before this barrier, other ranks could receive the end message like a normal message. */
	must(worker, MPI_Barrier(worker->collective), "MPI_Barrier");
	for (int i = 0; i < streams; i++)
		must(worker, MPI_Isend(NULL, 0, MPI_BYTE, i / LANES, END_TAG, worker->lanes[i % LANES], &ends[i]),
		     "MPI_Isend");
	for (int i = 0; i < streams; i++)
		receive_rest(worker, i / LANES, (enum lane)(i % LANES));
	must(worker, MPI_Waitall(streams, ends, MPI_STATUSES_IGNORE), "MPI_Waitall");
	free(ends);
}

/* Returns the sequence number of the first missing message of a stream. */
static uint64_t first_missing(const struct worker *worker, const struct inbound *in)
{
	uint64_t first = UINT64_MAX;

	if (in->stream.lane == LANE_PERSISTENT)
		return in->received;
	if (in->stream.lane == LANE_ANY || in->stream.lane == LANE_PROBED)
		return in->next;
	for (int tag = 0; in->stream.lane == LANE_ANY_SOURCE && tag < CLASS_TAGS; tag++)
		if (in->next_of[tag] < first)
			first = in->next_of[tag];
	for (int i = SENDS + 2 * worker->ranks; i < worker->slots_used; i++) {
		const struct slot *slot = &worker->slots[i];

		if (slot->lane == in->stream.lane && slot->peer == in->stream.source && slot->sequence < first &&
		    worker->requests[i] != MPI_REQUEST_NULL)
			first = slot->sequence;
	}
	return first;
}

/* Reports the first missing message of each stream. Returns the number of reports. */
static int report_missing(struct worker *worker)
{
	int reports = 0;

	for (int i = 0; i < worker->ranks * LANES; i++) {
		const struct inbound *in = &worker->in[i];
		uint64_t all = in->is_final ? in->final : in->planned, missing;
		struct plan plan;

		if (in->received >= all)
			continue;
		missing = first_missing(worker, in);
		plan = plan_of(&in->stream, missing);
		report_message(worker, &in->stream, missing,
			       "lost: expected %zu bytes, tag %d, got nothing at all for %g s (%" PRIu64 " of %" PRIu64
			       " received)", plan.bytes, plan.tag, worker->options->timeout_seconds, in->received,
			       all);
		reports++;
	}
	return reports;
}

/* Reports all sends that have not ended. Returns their number. */
static int report_stuck_sends(struct worker *worker)
{
	int reports = 0;

	for (int i = 0; i < worker->slots_used; i++) {
		const struct slot *slot = &worker->slots[i];

		if (!slot->is_under_way)
			continue;
		report(worker, "to rank %d, lane %s, sequence %" PRIu64 ": a send of %zu bytes has not ended for %g s",
		       slot->peer, lane_names[slot->lane], slot->sequence, slot->bytes,
		       worker->options->timeout_seconds);
		reports++;
	}
	return reports;
}

void end_lost(struct worker *worker)
{
	worker->lines = 0;
	if (report_missing(worker) + report_stuck_sends(worker) > 0)
		MPI_Abort(MPI_COMM_WORLD, EXIT_FAILURE);
}
