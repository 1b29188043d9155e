/*
 * A mailbox: a file in shared memory with one ring per sender, and one ring per receiver on another node
 * (postal/README.md, "Mailboxes").
 *
 * A mailbox belongs to one process, its owner. The owner reads messages from the incoming rings. Processes of the same
 * user on the same node write to these rings. The node's runtime writes the messages that come from other nodes. The
 * owner writes messages for other nodes to its outgoing rings, and the runtime transports them.
 *
 * Each ring has a slot. The slot is an entry near the beginning of the file, and contains the address of the other
 * process.
 *
 * Only processes of the same user can open the file. Each of them could also destroy its content. Therefore all values
 * are checked. An invalid value ends the communication between two processes, but never a process.
 *
 * When a process is moved, its own mailbox moves too and keeps its address in memory. Mappings of other mailboxes are
 * replaced by private memory that contains only zeros. This can happen between any two instructions: see
 * dicom_mailbox_is_gone.
 */
#ifndef FULCRUM_DICOM_MAILBOX_H
#define FULCRUM_DICOM_MAILBOX_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "dicom.h"
#include "profile.h"
#include "ring.h"

#define DICOM_MAILBOX_MAGIC 0x584f424du /* "MBOX" */
#define DICOM_MAILBOX_VERSION 3u
#define DICOM_SLOTS 4096u /* number of incoming slots, and of outgoing slots */
#define DICOM_SLOT_WORDS (DICOM_SLOTS / 64)

_Static_assert(sizeof(struct dicom_address) == 80, "as documented");

enum dicom_slot_state {
	DICOM_SLOT_FREE = 0,
	DICOM_SLOT_CLAIMED = 1, /* the address or the ring is being written */
	DICOM_SLOT_OPEN = 2,
};

/* Errors of an outgoing slot. The runtime sets the error once, and it never changes again. */
enum dicom_fault {
	DICOM_FAULT_NONE = 0,
	DICOM_FAULT_ENDED = 1,	     /* the receiver has ended */
	/* the receiver has no mailbox, uses another ring size, or belongs to another user */
	DICOM_FAULT_UNREACHABLE = 2,
};

/* The program that transfers messages between the ring of a slot and another node. */
enum dicom_holder {
	DICOM_RUNTIME = 0,
	DICOM_OWNER = 1, /* the owner, by its own connection; the runtime may take the slot back */
	DICOM_OWNER_BUSY = 2, /* the owner, which uses the slot at this moment; the runtime must wait */
};

struct dicom_slot {
	_Atomic uint32_t state;
	_Atomic uint32_t fault;	   /* only in outgoing slots */
	struct dicom_address peer; /* the sender, or the receiver in an outgoing slot */
	_Atomic uint32_t holder;
	_Atomic uint32_t offers; /* incremented for each new connection that the runtime offers to the owner */
	_Atomic uint32_t retries; /* only in outgoing slots: the owner's vain attempts in a row to write all records */
	uint32_t unused;
	struct dicom_traffic traffic; /* only in outgoing slots; independent of the other fields */
};

_Static_assert(sizeof(struct dicom_slot) == 128, "as documented");
_Static_assert(offsetof(struct dicom_slot, holder) == 88, "as documented");
_Static_assert(offsetof(struct dicom_slot, traffic) == 104, "as documented");

struct dicom_mailbox_head {
	uint32_t magic;
	uint32_t version;
	uint32_t slots;
	uint32_t ring_bytes; /* size of each ring's data area */
	uint64_t unused[6];
	_Atomic uint32_t arrivals;   /* incremented for each message and each change of epoch; a futex */
	_Atomic uint32_t sleeps;     /* number of the owner's threads that sleep on arrivals */
	_Atomic uint32_t sealed;     /* 1 while the owner is being moved, and after it has left */
	_Atomic uint32_t epoch;	     /* changes when a process comes to this node or leaves it; never 0 */
	_Atomic uint32_t departures; /* incremented for each record in an outgoing ring; a futex */
	_Atomic uint32_t watched;    /* 1 while the runtime sleeps on departures */
	_Atomic uint32_t connects;   /* 1 if the owner can use its own connections */
	_Atomic uint32_t moves;	     /* incremented each time the owner comes to another node */
	uint64_t unused_too[4];
	_Atomic uint64_t pending[DICOM_SLOT_WORDS]; /* one bit per incoming slot whose ring may contain messages */
	struct dicom_address owner;
	uint64_t unused_either[6];
	struct dicom_profile profile;
	uint64_t unused_last[17];
	_Atomic uint64_t outgoing[DICOM_SLOT_WORDS]; /* one bit per outgoing slot whose ring may contain messages */
};

_Static_assert(offsetof(struct dicom_mailbox_head, arrivals) == 64, "as documented");
_Static_assert(offsetof(struct dicom_mailbox_head, epoch) == 76, "as documented");
_Static_assert(offsetof(struct dicom_mailbox_head, watched) == 84, "as documented");
_Static_assert(offsetof(struct dicom_mailbox_head, moves) == 92, "as documented");
_Static_assert(offsetof(struct dicom_mailbox_head, pending) == 128, "as documented");
_Static_assert(offsetof(struct dicom_mailbox_head, owner) == 640, "as documented");
_Static_assert(offsetof(struct dicom_mailbox_head, profile) == 768, "as documented");
_Static_assert(offsetof(struct dicom_mailbox_head, outgoing) == 1024, "as documented");

/* Offsets in the file, in bytes. Each ring begins at its own memory page, so that unused rings use no memory. */
#define DICOM_INCOMING_AT 4096u
#define DICOM_OUTGOING_AT (DICOM_INCOMING_AT + DICOM_SLOTS * (uint32_t)sizeof(struct dicom_slot))
#define DICOM_RINGS_AT (DICOM_OUTGOING_AT + DICOM_SLOTS * (uint32_t)sizeof(struct dicom_slot))

_Static_assert(DICOM_RINGS_AT == 1052672, "as documented");

static inline uint64_t dicom_ring_stride(uint32_t ring_bytes)
{
	return ((uint64_t)ring_bytes + DICOM_RING_HEADER_BYTES + 4095) & ~(uint64_t)4095;
}

static inline uint64_t dicom_mailbox_bytes(uint32_t ring_bytes)
{
	return DICOM_RINGS_AT + 2 * DICOM_SLOTS * dicom_ring_stride(ring_bytes);
}

/* A mailbox that is mapped into this process: its own mailbox or that of another process. */
struct dicom_mailbox {
	struct dicom_mailbox_head *head; /* NULL if nothing is mapped */
	uint32_t ring_bytes;
	uint64_t bytes;
};

/*
 * Creates the file of this process's own mailbox and maps it. The directory belongs to the user and has an absolute
 * path. With this path, a process that was moved reaches files of its current node. Child processes do not inherit the
 * mapping, because messages to a child have another address (struct dicom_address). Returns -1 with errno; EEXIST means
 * that the file already exists. An existing file is never reused.
 */
int dicom_mailbox_make(struct dicom_mailbox *mailbox, const char *directory, const struct dicom_address *owner,
		       uint32_t ring_bytes);

/*
 * Maps the mailbox of another process. Returns -1 with errno:
 * - ENOENT: the mailbox is not on this node
 * - EACCES: the mailbox belongs to another user
 * - EPROTO: the file is not a mailbox
 */
int dicom_mailbox_open(struct dicom_mailbox *mailbox, const char *directory, const struct dicom_address *owner);

void dicom_mailbox_unmap(struct dicom_mailbox *mailbox);

/*
 * Returns the path of a mailbox file, DIRECTORY/HOME:PID:START. Returns -1 with ENAMETOOLONG if the path is too long.
 */
int dicom_mailbox_path(const char *directory, const struct dicom_address *owner, char *path, size_t bytes);

/*
 * Returns true if this process was moved after it had mapped another process's mailbox. The mapping then contains only
 * zeros. If the result is false, everything that was written before the call is in the mailbox.
 */
static inline bool dicom_mailbox_is_gone(const struct dicom_mailbox *mailbox)
{
	atomic_signal_fence(memory_order_seq_cst);
	return *(const volatile uint32_t *)&mailbox->head->magic == 0;
}

/*
 * Returns true if nothing can be sent to this mailbox. Callers must also check this after they have opened a slot. The
 * sealing program first sets the sealed flag and then searches for open slots. So either this check finds the flag, or
 * that search finds the slot. This check also finds out whether this process was moved. The slot was then opened in
 * private memory that has replaced the mailbox.
 */
static inline bool dicom_mailbox_is_closed(const struct dicom_mailbox *mailbox)
{
	return atomic_load_explicit(&mailbox->head->sealed, memory_order_seq_cst) != 0 ||
	       dicom_mailbox_is_gone(mailbox);
}

/*
 * Returns the incoming slot of a sender. If there is none, opens a slot with a ring that begins at this position.
 * Returns -1 with errno:
 * - ENOSPC: all slots are in use
 * - EPROTO: the mailbox is corrupt
 * - EPIPE: the mailbox is sealed or gone
 */
int dicom_mailbox_incoming(const struct dicom_mailbox *mailbox, const struct dicom_address *sender, uint64_t position);

/*
 * Opens a new outgoing slot in this process's own mailbox, with a ring that begins at this position. Returns -1 with
 * ENOSPC if all slots are in use.
 */
int dicom_mailbox_outgoing(const struct dicom_mailbox *mailbox, const struct dicom_address *receiver,
			   uint64_t position);

/*
 * Lets the empty ring of an outgoing slot continue at a later position. The slot is not open during the change. If this
 * process is frozen at that moment, the runtime would otherwise see a corrupt ring.
 */
void dicom_mailbox_continue_at(const struct dicom_mailbox *mailbox, uint32_t slot, uint64_t position);

static inline struct dicom_slot *dicom_incoming_slots(const struct dicom_mailbox *mailbox)
{
	return (struct dicom_slot *)((unsigned char *)mailbox->head + DICOM_INCOMING_AT);
}

static inline struct dicom_slot *dicom_outgoing_slots(const struct dicom_mailbox *mailbox)
{
	return (struct dicom_slot *)((unsigned char *)mailbox->head + DICOM_OUTGOING_AT);
}

/* Returns the memory of a slot's ring. */
static inline struct dicom_ring *dicom_incoming_ring(const struct dicom_mailbox *mailbox, uint32_t slot)
{
	return (struct dicom_ring *)((unsigned char *)mailbox->head + DICOM_RINGS_AT +
				     slot * dicom_ring_stride(mailbox->ring_bytes));
}

static inline struct dicom_ring *dicom_outgoing_ring(const struct dicom_mailbox *mailbox, uint32_t slot)
{
	return dicom_incoming_ring(mailbox, DICOM_SLOTS + slot);
}

/* Wakes all threads that sleep on the counter arrivals or departures. */
void dicom_mailbox_wake(_Atomic uint32_t *word);

/* Sets the bit of a slot, increments the counter, and wakes the threads that sleep on the counter. */
static inline void dicom_mailbox_notify(_Atomic uint64_t *bits, uint32_t slot, _Atomic uint32_t *count,
					_Atomic uint32_t *sleeps)
{
	atomic_fetch_or_explicit(&bits[slot / 64], (uint64_t)1 << slot % 64, memory_order_release);
	/*
	 * Both operations are sequentially consistent, like those of the sleeping side. So either this code sees that a
	 * thread sleeps, or that thread sees the new count before it sleeps.
	 */
	atomic_fetch_add_explicit(count, 1, memory_order_seq_cst);
	if (atomic_load_explicit(sleeps, memory_order_seq_cst) != 0)
		dicom_mailbox_wake(count);
}

/*
 * Marks a slot as in use, before the owner uses its own connection for the slot. Returns false if the runtime has taken
 * the slot back.
 */
static inline bool dicom_slot_enter(struct dicom_slot *slot)
{
	uint32_t expected = DICOM_OWNER;

	return atomic_compare_exchange_strong_explicit(&slot->holder, &expected, DICOM_OWNER_BUSY, memory_order_acquire,
						       memory_order_relaxed);
}

static inline void dicom_slot_leave(struct dicom_slot *slot, enum dicom_holder next)
{
	atomic_store_explicit(&slot->holder, next, memory_order_release);
}

/* Notifies the owner that an incoming ring has new records. */
static inline void dicom_mailbox_arrived(const struct dicom_mailbox *mailbox, uint32_t slot)
{
	dicom_mailbox_notify(mailbox->head->pending, slot, &mailbox->head->arrivals, &mailbox->head->sleeps);
}

/* Notifies the runtime that an outgoing ring has new records. */
static inline void dicom_mailbox_departed(const struct dicom_mailbox *mailbox, uint32_t slot)
{
	dicom_mailbox_notify(mailbox->head->outgoing, slot, &mailbox->head->departures, &mailbox->head->watched);
}

/* Sleeps until the counter arrivals differs from seen, or until the timeout expires; -1 waits without a limit. */
void dicom_mailbox_sleep(const struct dicom_mailbox *mailbox, uint32_t seen, int timeout_millis);

#endif
