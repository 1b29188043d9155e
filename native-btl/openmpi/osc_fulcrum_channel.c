/*
 * Sends and receives the commands of the OSC `fulcrum`. Commands are collected in batches. Each batch is one message of
 * Open MPI's point-to-point layer (PML), which delivers the messages of a sender in their order.
 *
 * Requests of the PML are polled and have no callbacks. So no code of this component runs inside the PML or a BTL.
 */
#include "osc_fulcrum.h"

#include <stdlib.h>
#include <string.h>

#include "ompi/mca/pml/pml.h"
#include "ompi/runtime/mpiruntime.h"
#include "opal/runtime/opal_progress.h"
#include "opal/util/output.h"

#define BATCH_TAG 0

/* Max bytes of unconfirmed commands per peer. This limits the memory for batches in the origin and in the target. */
#define MAX_BACKLOG_BYTES (4u << 20)

/* A confirmation is requested after this many bytes, so that it can arrive before the backlog is full. */
#define BYTES_PER_CONFIRMATION (MAX_BACKLOG_BYTES / 4)

/* Max number of batches that one window receives before the mutex can be released. */
#define MAX_BATCHES_PER_TURN 16

/* Max number of unused batches that are stored. Without them, the heap would grow and shrink all the time. */
#define MAX_SPARE_BATCHES 64

struct batch {
	struct batch *next;
	ompi_request_t *request;
	size_t bytes;
	_Alignas(OSC_ALIGNMENT) unsigned char commands[OSC_BATCH_BYTES];
};

/* An answer that has not arrived yet. */
struct answer {
	struct answer *next;
	uint64_t position;
	void *destination;
	struct result *result;
};

pthread_mutex_t osc_mutex = PTHREAD_MUTEX_INITIALIZER;

static struct window *_Atomic windows; /* atomic, because osc_progress reads it without the mutex */
static struct peer *sending_peers;
static struct batch *spare_batches;
static unsigned int spare_count;

/* Ends the job. A failed batch contains commands of calls that have already returned, so no call can report it. */
static void require_success(int error, const char *action)
{
	if (error == OMPI_SUCCESS)
		return;
	opal_output(0, "osc:fulcrum: cannot %s for one-sided communication (error %d); ending the job", action, error);
	ompi_mpi_abort(&ompi_mpi_comm_world.comm, MPI_ERR_INTERN);
	abort();
}

void *osc_allocate(size_t bytes)
{
	void *memory = malloc(bytes);

	require_success(memory == NULL && bytes > 0 ? OMPI_ERR_OUT_OF_RESOURCE : OMPI_SUCCESS, "allocate memory");
	return memory;
}

/* --- Batches ------------------------------------------------------------------------------------------------------ */

static struct batch *new_batch(void)
{
	struct batch *batch = spare_batches;

	if (batch == NULL) {
		batch = osc_allocate(sizeof(*batch));
	} else {
		spare_batches = batch->next;
		spare_count--;
	}
	batch->next = NULL;
	batch->bytes = 0;
	return batch;
}

static void release_batch(struct batch *batch)
{
	if (spare_count == MAX_SPARE_BATCHES) {
		free(batch);
		return;
	}
	batch->next = spare_batches;
	spare_batches = batch;
	spare_count++;
}

void osc_free_spare_batches(void)
{
	while (spare_batches != NULL)
		free(new_batch());
}

static bool is_transferred(const struct batch *batch)
{
	if (!REQUEST_COMPLETE(batch->request))
		return false;
	opal_atomic_rmb();
	require_success(batch->request->req_status.MPI_ERROR, "transfer a message");
	return true;
}

static size_t command_bytes(const struct command *command)
{
	size_t padded = (command->data_bytes + OSC_ALIGNMENT - 1) / OSC_ALIGNMENT * OSC_ALIGNMENT;

	return sizeof(*command) + command->blocks * sizeof(struct iovec) + padded;
}

/* --- Sending ------------------------------------------------------------------------------------------------------ */

static void send_open_batch(struct peer *peer)
{
	struct batch *batch = peer->open;

	peer->open = NULL;
	if (peer->first_sent == NULL)
		peer->first_sent = batch;
	else
		peer->last_sent->next = batch;
	peer->last_sent = batch;
	require_success(MCA_PML_CALL(isend(batch->commands, batch->bytes, MPI_BYTE, peer->rank, BATCH_TAG,
					   MCA_PML_BASE_SEND_STANDARD, peer->window->communicator, &batch->request)),
			"send a message");
}

static void release_sent_batches(struct peer *peer)
{
	while (peer->first_sent != NULL && is_transferred(peer->first_sent)) {
		struct batch *batch = peer->first_sent;

		peer->first_sent = batch->next;
		ompi_request_free(&batch->request);
		release_batch(batch);
	}
}

/* Sends the open batches. While an earlier batch to a peer is not sent, the open batch collects more commands. */
static void send_batches(void)
{
	for (struct peer **link = &sending_peers; *link != NULL;) {
		struct peer *peer = *link;

		release_sent_batches(peer);
		if (peer->open != NULL && peer->first_sent == NULL) {
			send_open_batch(peer);
			release_sent_batches(peer);
		}
		peer->is_sending = peer->first_sent != NULL;
		if (peer->is_sending)
			link = &peer->next_sending;
		else
			*link = peer->next_sending;
	}
}

static struct command *append(struct peer *peer, struct command header)
{
	struct command *command;

	if (peer->open != NULL && peer->open->bytes + command_bytes(&header) > OSC_BATCH_BYTES) {
		send_open_batch(peer);
		release_sent_batches(peer);
	}
	if (peer->open == NULL)
		peer->open = new_batch();
	if (!peer->is_sending) {
		peer->is_sending = true;
		peer->next_sending = sending_peers;
		sending_peers = peer;
	}
	command = (struct command *)(peer->open->commands + peer->open->bytes);
	*command = header;
	peer->open->bytes += command_bytes(&header);
	return command;
}

struct command *osc_issue(struct peer *peer, struct command header)
{
	peer->issued += command_bytes(&header);
	return append(peer, header);
}

struct command *osc_ask(struct peer *peer, struct command header, void *destination, size_t bytes,
			struct result *result)
{
	struct answer *answer = osc_allocate(sizeof(*answer));
	struct command *command;

	header.wants_answer = true;
	command = osc_issue(peer, header);
	peer->issued += bytes;
	peer->asked = peer->issued;
	if (bytes > 0)
		peer->fetched = peer->issued;
	*answer = (struct answer){.position = peer->issued, .destination = destination, .result = result};
	if (peer->first_answer == NULL)
		peer->first_answer = answer;
	else
		peer->last_answer->next = answer;
	peer->last_answer = answer;
	return command;
}

struct command *osc_reply(struct peer *peer, enum command_kind kind, size_t data_bytes)
{
	return append(peer, (struct command){.kind = kind, .data_bytes = (uint32_t)data_bytes});
}

void osc_request_confirmation(struct peer *peer)
{
	if (peer->asked != peer->issued)
		osc_ask(peer, (struct command){.kind = COMMAND_CONFIRM}, NULL, 0, NULL);
}

void osc_await_confirmation(struct peer *peer, uint64_t position)
{
	while (peer->confirmed < position)
		osc_poll();
}

void osc_limit_backlog(struct peer *peer)
{
	if (peer->issued - peer->asked >= BYTES_PER_CONFIRMATION)
		osc_request_confirmation(peer);
	if (peer->issued > MAX_BACKLOG_BYTES)
		osc_await_confirmation(peer, peer->issued - MAX_BACKLOG_BYTES);
}

/* --- Receiving ---------------------------------------------------------------------------------------------------- */

static void start_receive(struct window *window)
{
	require_success(MCA_PML_CALL(irecv(window->incoming->commands, OSC_BATCH_BYTES, MPI_BYTE, MPI_ANY_SOURCE,
					   BATCH_TAG, window->communicator, &window->incoming->request)),
			"receive a message");
}

static void take_answer(struct peer *peer, const struct command *command)
{
	struct answer *answer = peer->first_answer;

	peer->first_answer = answer->next;
	if (command->data_bytes > 0)
		memcpy(answer->destination, osc_data(command), command->data_bytes);
	if (answer->result != NULL)
		osc_finish_result(answer->result);
	peer->confirmed = answer->position;
	free(answer);
}

static void execute_batch(struct window *window)
{
	struct batch *batch = window->incoming;
	struct peer *peer = &window->peers[batch->request->req_status.MPI_SOURCE];
	size_t bytes = batch->request->req_status._ucount;

	ompi_request_free(&batch->request);
	for (size_t at = 0; at < bytes;) {
		const struct command *command = (const struct command *)(batch->commands + at);

		if (command->kind == COMMAND_ANSWER)
			take_answer(peer, command);
		else
			osc_execute(peer, command);
		at += command_bytes(command);
	}
}

/* --- Progress ----------------------------------------------------------------------------------------------------- */

int osc_advance(void)
{
	int received = 0;

	for (struct window *window = windows; window != NULL; window = window->next) {
		for (int turn = 0; turn < MAX_BATCHES_PER_TURN && is_transferred(window->incoming); turn++) {
			execute_batch(window);
			start_receive(window);
			received++;
		}
	}
	send_batches();
	return received;
}

void osc_poll(void)
{
	osc_advance();
	pthread_mutex_unlock(&osc_mutex);
	opal_progress();
	pthread_mutex_lock(&osc_mutex);
	osc_advance();
}

int osc_progress(void)
{
	int received;

	/* This thread may already have the mutex, because the PML can call the progress functions. */
	if (windows == NULL || pthread_mutex_trylock(&osc_mutex) != 0)
		return 0;
	received = osc_advance();
	pthread_mutex_unlock(&osc_mutex);
	return received;
}

void osc_open_channel(struct window *window)
{
	window->incoming = new_batch();
	start_receive(window);
	window->next = windows;
	windows = window;
}

void osc_close_channel(struct window *window)
{
	struct window *before;

	for (int rank = 0; rank < window->ranks; rank++) {
		while (window->peers[rank].is_sending)
			osc_poll();
	}
	if (windows == window) {
		windows = window->next;
	} else {
		for (before = windows; before->next != window;)
			before = before->next;
		before->next = window->next;
	}
	ompi_request_cancel(window->incoming->request);
	while (!is_transferred(window->incoming))
		osc_poll();
	ompi_request_free(&window->incoming->request);
	release_batch(window->incoming);
}
