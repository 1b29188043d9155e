#define _GNU_SOURCE
#include "outlet.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#include "lane.h"

void dicom_outlet_init(struct dicom_outlet *outlet)
{
	*outlet = (struct dicom_outlet){.connection = {.fd = -1}};
}

static struct dicom_slot *slot_at(const struct dicom_own *own, uint32_t slot)
{
	return &dicom_outgoing_slots(&own->mailbox)[slot];
}

bool dicom_outlet_is_open(struct dicom_outlet *o, const struct dicom_own *own, uint32_t slot)
{
	uint32_t offers = atomic_load_explicit(&slot_at(own, slot)->offers, memory_order_acquire);

	if (offers != o->offers) {
		/* The runtime took the slot back from the old connection before it offered a new connection. */
		dicom_connection_end(&o->connection, own);
		dicom_puts_lose(&o->puts);
		dicom_outlet_init(o);
		o->offers = offers;
		if (!dicom_connection_take(&o->connection, own, 'o', slot) && dicom_slot_enter(slot_at(own, slot))) {
			/* The runtime has sent the connection too late, and now waits for the slot. */
			dicom_slot_leave(slot_at(own, slot), DICOM_RUNTIME);
			dicom_mailbox_departed(&own->mailbox, slot);
		}
	}
	return o->connection.fd >= 0;
}

static uint64_t number(const unsigned char *bytes)
{
	uint64_t n;

	memcpy(&n, bytes, sizeof(n));
	return n;
}

/*
 * Frees the space of all records before a position that the receiver has confirmed. Returns false if the position is
 * impossible.
 */
static bool arrived(struct dicom_outlet *o, struct dicom_ring *ring, uint64_t position)
{
	uint64_t head = atomic_load_explicit(&ring->head, memory_order_relaxed);

	if (position < head || position > (o->has_start ? o->sent : atomic_load(&ring->tail) >> 1) ||
	    position % DICOM_RECORD_ALIGNMENT != 0)
		return false;
	atomic_store_explicit(&ring->head, position, memory_order_release);
	if (!o->has_start)
		o->sent = o->until = o->next = position;
	o->has_start = true;
	return true;
}

static bool handle_message(struct dicom_outlet *o, struct dicom_ring *ring)
{
	uint32_t needed = o->has_start ? DICOM_TAIL_BYTES : DICOM_WELCOME_BYTES;
	uint64_t word = number(o->received);

	if (o->received_bytes < needed)
		return true;
	o->received_bytes = 0;
	if (o->has_start)
		return (word & DICOM_PIECES_ARRIVED) != 0 ? dicom_puts_arrived(&o->puts, word & ~DICOM_PIECES_ARRIVED)
							  : arrived(o, ring, word);
	/* The first half of this message is 0 if the receiver accepts the connection. */
	return word == 0 && arrived(o, ring, number(o->received + 8));
}

/*
 * Reads the messages of the receiver. Returns false if the receiver refuses the connection or if the connection has
 * ended.
 */
static bool read_messages(struct dicom_outlet *o, struct dicom_ring *ring)
{
	for (;;) {
		uint32_t needed = (o->has_start ? DICOM_TAIL_BYTES : DICOM_WELCOME_BYTES) - o->received_bytes;
		ssize_t got = recvfrom(o->connection.fd, o->received + o->received_bytes, needed, MSG_DONTWAIT, NULL,
				       NULL);

		if (got < 0 && errno == EINTR)
			continue;
		if (got <= 0)
			return got < 0 && errno == EAGAIN;
		o->received_bytes += (uint32_t)got;
		if (!handle_message(o, ring))
			return false;
	}
}

/*
 * Finds how much of the ring one call can write. Padding fills unused space at the end of the ring. Only the header of
 * the padding is sent, because the header contains the length. Padding is always committed together with the next
 * record, which is at the start of the ring. So if the tail is not past the end of the ring, there is no padding.
 */
static void find_writable_range(struct dicom_outlet *o, const struct dicom_ring *ring, uint32_t ring_bytes,
				uint64_t tail)
{
	uint64_t end = (o->next | (ring_bytes - 1)) + 1;
	uint64_t at = o->next;

	o->sent = at;
	o->until = o->next = tail;
	if (tail <= end)
		return;
	o->until = o->next = end;
	while (at < end) {
		const struct dicom_record *record = (const void *)(ring->data + (at & (ring_bytes - 1)));

		if (record->kind == DICOM_PADDING) {
			o->until = at + sizeof(*record);
			return;
		}
		at += dicom_record_bytes(record->length);
	}
}

/* Writes the records of the ring. Returns false if the connection has ended. */
static bool write_records(struct dicom_outlet *o, const struct dicom_ring *ring, uint32_t ring_bytes)
{
	uint64_t tail = atomic_load_explicit(&ring->tail, memory_order_relaxed) >> 1;

	while (o->sent < o->until || o->next < tail) {
		ssize_t written;

		if (o->sent == o->until)
			find_writable_range(o, ring, ring_bytes, tail);
		written = dicom_connection_write(o->connection.fd, ring->data + (o->sent & (ring_bytes - 1)),
						 o->until - o->sent, 0);
		if (written <= 0)
			return written == 0;
		o->sent += (uint64_t)written;
		if (o->sent == o->until)
			o->sent = o->until = o->next;
	}
	return true;
}

/*
 * Writes messages and pieces of puts (direct writes to the receiver's memory) alternately. Returns false if the
 * connection has ended.
 */
static bool write_all(struct dicom_outlet *o, const struct dicom_ring *ring, uint32_t ring_bytes)
{
	do {
		if (!dicom_puts_write(&o->puts, o->connection.fd))
			return false;
		if (dicom_puts_has_open_piece(&o->puts))
			return true;
		if (!write_records(o, ring, ring_bytes))
			return false;
	} while (o->sent == o->until && dicom_puts_begin(&o->puts));
	return true;
}

static bool push(struct dicom_outlet *o, const struct dicom_own *own, uint32_t slot, bool read_now)
{
	struct dicom_ring *ring = dicom_outgoing_ring(&own->mailbox, slot);
	uint32_t ring_bytes = own->mailbox.ring_bytes;
	uint64_t head = atomic_load_explicit(&ring->head, memory_order_relaxed);

	/* While the ring has much free space, the confirmations are not needed yet. */
	if (read_now || !o->has_start || o->sent - head >= ring_bytes / 2) {
		if (!read_messages(o, ring))
			return false;
	}
	return !o->has_start || write_all(o, ring, ring_bytes);
}

/* Ends the connection, and notifies the runtime that the ring may contain records. */
static void end(struct dicom_outlet *o, const struct dicom_own *own, uint32_t slot)
{
	dicom_connection_end(&o->connection, own);
	dicom_puts_lose(&o->puts);
	dicom_mailbox_departed(&own->mailbox, slot);
}

/* The program may never call the library again. The runtime takes the slot back if this counter rests above 0. */
static void count_retry(struct dicom_slot *entry, bool is_all_written)
{
	uint32_t retries = atomic_load_explicit(&entry->retries, memory_order_relaxed);

	if (is_all_written && retries == 0)
		return;
	atomic_store_explicit(&entry->retries, is_all_written ? 0 : retries % UINT32_MAX + 1, memory_order_relaxed);
}

bool dicom_outlet_push(struct dicom_outlet *o, const struct dicom_own *own, uint32_t slot, bool read_now)
{
	struct dicom_slot *entry = slot_at(own, slot);

	if (dicom_slot_enter(entry)) {
		bool is_open = push(o, own, slot, read_now);

		count_retry(entry, o->sent == atomic_load(&dicom_outgoing_ring(&own->mailbox, slot)->tail) >> 1);
		dicom_slot_leave(entry, is_open ? DICOM_OWNER : DICOM_RUNTIME);
		if (is_open)
			return true;
	}
	end(o, own, slot);
	return false;
}

void dicom_outlet_end(struct dicom_outlet *o, const struct dicom_own *own, uint32_t slot)
{
	struct dicom_slot *entry = slot_at(own, slot);

	if (o->connection.fd < 0)
		return;
	if (dicom_slot_enter(entry))
		dicom_slot_leave(entry, DICOM_RUNTIME);
	end(o, own, slot);
}
