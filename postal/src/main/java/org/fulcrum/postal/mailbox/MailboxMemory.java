package org.fulcrum.postal.mailbox;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.fulcrum.postal.mailbox.MailboxException.Problem;
import org.fulcrum.postal.ring.RingException;
import org.fulcrum.postal.ring.RingMemory;

/**
 * A mailbox that is mapped into this process. A mailbox has one incoming slot per sender, and one outgoing slot per
 * receiver on another node. Each slot has a ring for messages. Values that other processes wrote are checked before
 * they are used. Thread-safe.
 *
 * <pre>
 *    0  u32  magic "MBOX"
 *    4  u32  version
 *    8  u32  number of slots of each kind
 *   12  u32  size of each ring's data area in bytes
 *   64  u32  arrivals: incremented for each incoming message; the owner sleeps on this word
 *   68  u32  sleeps: number of the owner's threads that sleep on arrivals
 *   72  u32  sealed: 1 while the owner is being moved, and after it has left
 *   76  u32  epoch: changes when a process with a mailbox comes to this node or leaves it
 *   80  u32  departures: incremented for each outgoing record; the runtime sleeps on this word
 *   84  u32  watched: 1 while the runtime sleeps on departures
 *   88  u32  connects: 1 if the owner can use its own network connections
 *   92  u32  moves: incremented each time the owner comes to another node
 *  128  512 bytes  pending: one bit per incoming slot whose ring may contain messages
 *  640   80 bytes  address of the owner
 *  768  120 bytes  counters of an MPI rank
 * 1024  512 bytes  outgoing: one bit per outgoing slot whose ring may contain messages
 * 4096  incoming slots, then outgoing slots, then the rings of both
 * </pre>
 */
public final class MailboxMemory {
    /** Number of incoming slots, which is also the number of outgoing slots. */
    public static final int SLOTS = 4096;

    private static final int MAGIC = 0x584f_424d;
    private static final int VERSION = 3;
    private static final long MAGIC_AT = 0;
    private static final long VERSION_AT = 4;
    private static final long SLOTS_AT = 8;
    private static final long RING_BYTES_AT = 12;
    private static final long ARRIVALS_AT = 64;
    private static final long SEALED_AT = 72;
    private static final long EPOCH_AT = 76;
    private static final long DEPARTURES_AT = 80;
    private static final long CONNECTS_AT = 88;
    private static final long MOVES_AT = 92;
    private static final long PENDING_INCOMING_AT = 128;
    private static final long OWNER_AT = 640;
    private static final long PENDING_OUTGOING_AT = 1024;
    private static final long INCOMING_AT = 4096;
    static final long OUTGOING_AT = INCOMING_AT + SLOTS * Slots.SLOT_BYTES;
    private static final long RINGS_AT = OUTGOING_AT + SLOTS * Slots.SLOT_BYTES;
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle WORD = INT.varHandle();

    private final MemorySegment memory;
    private final int ringBytes;
    private final Address owner;
    private final Slots incoming;
    private final Slots outgoing;
    private final SlotBits pendingIncoming;
    private final SlotBits pendingOutgoing;
    private final WakeCounter arrivals;
    private final WakeCounter departures;

    private MailboxMemory(MemorySegment memory, int ringBytes, Address owner) {
        this.memory = memory;
        this.ringBytes = ringBytes;
        this.owner = owner;
        long tableBytes = SLOTS * Slots.SLOT_BYTES;
        long ringsBytes = SLOTS * Slots.stride(ringBytes);
        incoming = new Slots(memory.asSlice(INCOMING_AT, tableBytes), memory.asSlice(RINGS_AT, ringsBytes), ringBytes);
        outgoing = new Slots(
                memory.asSlice(OUTGOING_AT, tableBytes), memory.asSlice(RINGS_AT + ringsBytes, ringsBytes), ringBytes);
        pendingIncoming = new SlotBits(memory, PENDING_INCOMING_AT);
        pendingOutgoing = new SlotBits(memory, PENDING_OUTGOING_AT);
        arrivals = new WakeCounter(memory, ARRIVALS_AT);
        departures = new WakeCounter(memory, DEPARTURES_AT);
    }

    /**
     * Returns the size of a mailbox in bytes, for rings with data areas of this size. Most of the file is holes that
     * use no memory. Do not read the whole file: reading fills the holes.
     */
    public static long sizeBytes(int ringBytes) {
        return RINGS_AT + 2 * SLOTS * Slots.stride(ringBytes);
    }

    /**
     * Creates the mailbox of a process.
     *
     * @param memory exactly {@link #sizeBytes} bytes, all zero, aligned to 8 bytes
     * @param ringBytes size of each ring's data area in bytes, see {@link RingMemory#isValidSize}
     */
    public static MailboxMemory create(MemorySegment memory, Address owner, int ringBytes) {
        if (!RingMemory.isValidSize(ringBytes) || memory.byteSize() != sizeBytes(ringBytes)) {
            throw new IllegalArgumentException("invalid mailbox size: rings of " + ringBytes + " bytes in "
                    + memory.byteSize() + " bytes of memory");
        }
        memory.set(INT, VERSION_AT, VERSION);
        memory.set(INT, SLOTS_AT, SLOTS);
        memory.set(INT, RING_BYTES_AT, ringBytes);
        memory.set(INT, EPOCH_AT, 1);
        MemorySegment.copy(MemorySegment.ofArray(owner.encode()), 0, memory, OWNER_AT, Address.BYTES);
        // written last, because other processes open the mailbox only if the magic is there
        WORD.setRelease(memory, MAGIC_AT, MAGIC);
        return new MailboxMemory(memory, ringBytes, owner);
    }

    /**
     * Opens an existing mailbox. The memory must be aligned to 8 bytes. Ring size and owner are read only once. The
     * caller must check that the owner matches the file name.
     *
     * @throws MailboxException if the memory contains no valid mailbox
     */
    public static MailboxMemory open(MemorySegment memory) throws MailboxException {
        if (memory.byteSize() < RINGS_AT
                || (int) WORD.getAcquire(memory, MAGIC_AT) != MAGIC
                || memory.get(INT, VERSION_AT) != VERSION
                || memory.get(INT, SLOTS_AT) != SLOTS) {
            throw new MailboxException(
                    Problem.BROKEN,
                    "no mailbox of version " + VERSION + " in " + memory.byteSize() + " bytes of memory");
        }
        int ringBytes = memory.get(INT, RING_BYTES_AT);
        if (!RingMemory.isValidSize(ringBytes) || memory.byteSize() != sizeBytes(ringBytes)) {
            throw new MailboxException(
                    Problem.BROKEN,
                    "invalid mailbox size: rings of " + Integer.toUnsignedString(ringBytes) + " bytes in "
                            + memory.byteSize() + " bytes of memory");
        }
        byte[] owner = memory.asSlice(OWNER_AT, Address.BYTES).toArray(ValueLayout.JAVA_BYTE);
        return new MailboxMemory(
                memory,
                ringBytes,
                Address.decode(owner)
                        .orElseThrow(() ->
                                new MailboxException(Problem.BROKEN, "the mailbox has an invalid owner address")));
    }

    /** Returns the address of the process that owns the mailbox. */
    public Address owner() {
        return owner;
    }

    /** Returns the size of each ring's data area in bytes. */
    public int ringBytes() {
        return ringBytes;
    }

    /** Returns the incoming slots: one per sender, each with a ring. */
    public Slots incoming() {
        return incoming;
    }

    /**
     * Returns the outgoing slots. If the owner cannot write directly to a receiver's mailbox, this receiver has an
     * outgoing slot with a ring.
     */
    public Slots outgoing() {
        return outgoing;
    }

    /**
     * Returns the bits of the incoming slots whose rings may contain messages. The owner reads and clears these bits.
     */
    public SlotBits pendingIncoming() {
        return pendingIncoming;
    }

    /**
     * Returns the bits of the outgoing slots whose rings may contain messages. The runtime reads and clears these bits.
     */
    public SlotBits pendingOutgoing() {
        return pendingOutgoing;
    }

    /** Returns the counter of arrived messages. The owner sleeps on this counter. */
    public WakeCounter arrivals() {
        return arrivals;
    }

    /** Returns the counter of records committed to outgoing rings. The runtime sleeps on this counter. */
    public WakeCounter departures() {
        return departures;
    }

    /** Notifies the owner that an incoming ring has new records. */
    public void notifyArrival(int slot, Waker waker) {
        pendingIncoming.set(slot);
        arrivals.incrementAndWake(waker);
    }

    /** Notifies the runtime that an outgoing ring has new records. */
    public void notifyDeparture(int slot, Waker waker) {
        pendingOutgoing.set(slot);
        departures.incrementAndWake(waker);
    }

    /**
     * Returns a number that changes when a process with a mailbox comes to this node or leaves it. The number is never
     * 0.
     */
    public int epoch() {
        return (int) WORD.getVolatile(memory, EPOCH_AT);
    }

    /**
     * Changes the number that {@link #epoch} returns, because the owner or another process has come to this node, or a
     * process has left. Only one thread may call this method at a time.
     */
    public void nextEpoch() {
        int next = epoch() + 1;
        WORD.setVolatile(memory, EPOCH_AT, next == 0 ? 1 : next);
    }

    /** Returns true if the owner can use its own network connections for messages. */
    public boolean ownerCanConnect() {
        return (int) WORD.getAcquire(memory, CONNECTS_AT) != 0;
    }

    /**
     * Records that the owner was moved to this node. The owner then knows that its earlier network connections have
     * ended.
     */
    public void countOwnerMove() {
        int unusedBefore = (int) WORD.getAndAdd(memory, MOVES_AT, 1);
    }

    /**
     * Returns the incoming slot of a sender. If the sender has no slot yet, creates a slot with a ring.
     *
     * @param first position at which the stream of a new ring begins: a multiple of 16, at least {@link #ringBytes()}
     * @throws MailboxException if the mailbox is sealed, full or broken
     */
    public int claimIncoming(Address sender, long first) throws MailboxException {
        int slot = incoming.claim(sender, requireValidPosition(first));
        // Checked only after the slot is open. The sealing program first sets the sealed flag and then searches for
        // open slots. So either this check finds the flag, or that search finds this slot.
        if (isSealed()) {
            throw new MailboxException(Problem.SEALED, owner + " is being moved, or has left this node");
        }
        return slot;
    }

    /**
     * Returns the outgoing slot of a receiver. If the receiver has no slot yet, creates a slot with a ring. Only the
     * owner may call this method.
     *
     * @param first position at which the stream of a new ring begins: a multiple of 16, at least {@link #ringBytes()}
     * @throws MailboxException if the mailbox is full or broken
     */
    public int claimOutgoing(Address receiver, long first) throws MailboxException {
        return outgoing.claim(receiver, requireValidPosition(first));
    }

    /**
     * Lets the empty ring of an open outgoing slot continue at a later position. Only the owner may call this method.
     */
    public void renewOutgoing(int slot, long position) {
        outgoing.renew(slot, requireValidPosition(position));
    }

    private long requireValidPosition(long first) {
        // A tail of 0 marks memory without a ring. Therefore no stream begins at 0.
        if (first < ringBytes || first % RingMemory.ALIGNMENT != 0) {
            throw new IllegalArgumentException(
                    "invalid stream position " + first + " for rings of " + ringBytes + " bytes");
        }
        return first;
    }

    /**
     * Returns true if the owner is being moved or has left this node. When a process leaves its home node, its mailbox
     * file stays, but the content is erased to free the memory. A mapping of such a file shows no seal and no magic
     * number. Therefore a missing magic number also means "sealed".
     */
    public boolean isSealed() {
        return (int) WORD.getVolatile(memory, SEALED_AT) != 0 || (int) WORD.getVolatile(memory, MAGIC_AT) != MAGIC;
    }

    /**
     * Seals the mailbox: known and new senders cannot add messages any more. Corrupt rings are skipped, because the
     * owner detects them when it reads.
     */
    public void seal() {
        WORD.setVolatile(memory, SEALED_AT, 1); // set before the search for open slots, see claimIncoming
        incoming.open().stream().forEach(slot -> {
            try {
                long unusedEnd = incoming.ring(slot).seal();
            } catch (RingException broken) {
                // Skipped: the owner detects the corrupt ring when it reads.
            }
        });
    }

    /**
     * Removes the seal. Marks all open slots as pending, because a pending bit may be missing in this copy of the
     * mailbox. A sender that committed a record just before the seal may have set the bit after the mailbox was copied.
     */
    public void unseal(Waker waker) {
        incoming.disableSlotsWithoutRing();
        incoming.open().stream().forEach(slot -> {
            try {
                incoming.ring(slot).unseal();
                pendingIncoming.set(slot);
            } catch (RingException broken) {
                // Skipped: the owner detects the corrupt ring when it reads.
            }
        });
        WORD.setVolatile(memory, SEALED_AT, 0);
        arrivals.incrementAndWake(waker);
    }
}
