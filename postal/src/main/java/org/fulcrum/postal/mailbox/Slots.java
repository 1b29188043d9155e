package org.fulcrum.postal.mailbox;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.OptionalInt;
import org.fulcrum.postal.mailbox.MailboxException.Problem;
import org.fulcrum.postal.ring.RingException;
import org.fulcrum.postal.ring.RingMemory;

/**
 * Table of all incoming or all outgoing slots of a mailbox. A slot contains the address of the process at the other
 * end, and has a ring. Slots are claimed in order and never become free again. So a search ends at the first free slot,
 * and reads only memory that is in use. Thread-safe.
 */
public final class Slots {
    static final long SLOT_BYTES = 128;

    private static final int FREE = 0;
    private static final int CLAIMED = 1;
    private static final int OPEN = 2;
    // Values of the holder field, which defines who transfers the slot's messages: the runtime or the mailbox's owner.
    // The value 2 means that the owner is using the slot now.
    private static final int RUNTIME = 0;
    private static final int OWNER = 1;
    private static final long FAULT_AT = 4;
    private static final long ADDRESS_AT = 8;
    private static final long HOLDER_AT = 88;
    private static final long OFFERS_AT = 92;
    private static final long RETRIES_AT = 96;
    private static final VarHandle WORD =
            ValueLayout.JAVA_INT.withOrder(ByteOrder.LITTLE_ENDIAN).varHandle();

    private final MemorySegment table;
    private final MemorySegment rings;
    private final int ringBytes;

    Slots(MemorySegment table, MemorySegment rings, int ringBytes) {
        this.table = table;
        this.rings = rings;
        this.ringBytes = ringBytes;
    }

    private int state(int slot) {
        return (int) WORD.getVolatile(table, slot * SLOT_BYTES);
    }

    /**
     * Returns true if a slot has a process at its other end and a complete ring. Returns false while the ring is being
     * created.
     */
    public boolean isOpen(int slot) {
        return state(slot) == OPEN;
    }

    /** Returns all open slots. */
    public BitSet open() {
        BitSet open = new BitSet();
        int slot = 0;
        int state = state(0);
        while (state != FREE) {
            open.set(slot, state == OPEN);
            slot++;
            state = slot < MailboxMemory.SLOTS ? state(slot) : FREE;
        }
        return open;
    }

    /**
     * Returns the address of the process at the other end of an open slot.
     *
     * @throws MailboxException if the slot contains no valid address
     */
    public Address address(int slot) throws MailboxException {
        byte[] bytes = addressAt(slot).toArray(ValueLayout.JAVA_BYTE);
        return Address.decode(bytes)
                .orElseThrow(() -> new MailboxException(Problem.BROKEN, "slot " + slot + " has an invalid address"));
    }

    private MemorySegment addressAt(int slot) {
        return table.asSlice(slot * SLOT_BYTES + ADDRESS_AT, Address.BYTES);
    }

    /**
     * Returns the ring of an open slot. The ring's counters are not checked yet.
     *
     * @throws RingException if the slot has no ring, or a ring of another size
     */
    public RingMemory ring(int slot) throws RingException {
        RingMemory ring = RingMemory.open(ringAt(slot));
        if (ring.dataBytes() != ringBytes) {
            throw new RingException(
                    "slot " + slot + " has a ring of " + ring.dataBytes() + " bytes, not of " + ringBytes + " bytes");
        }
        return ring;
    }

    private MemorySegment ringAt(int slot) {
        long stride = stride(ringBytes);
        return rings.asSlice(slot * stride, stride);
    }

    /**
     * Returns the distance in bytes from one ring to the next. Each ring begins at its own memory page, so that unused
     * rings use no memory.
     */
    static long stride(int ringBytes) {
        long page = 4096;
        return (ringBytes + RingMemory.HEADER_BYTES + page - 1) / page * page;
    }

    /** Returns the reason why messages from an outgoing slot can no longer be delivered, or {@link Fault#NONE}. */
    public Fault fault(int slot) {
        return Fault.of((int) WORD.getAcquire(table, slot * SLOT_BYTES + FAULT_AT));
    }

    /** Stores a fault in an outgoing slot. If the slot already has a fault, that fault stays. */
    public void setFault(int slot, Fault fault) {
        boolean unusedFirst = WORD.compareAndSet(table, slot * SLOT_BYTES + FAULT_AT, 0, fault.number());
    }

    /**
     * Returns true if the mailbox's owner transfers the slot's messages through its own network connection. The runtime
     * then does not transfer them.
     */
    public boolean isHeldByOwner(int slot) {
        return (int) WORD.getAcquire(table, slot * SLOT_BYTES + HOLDER_AT) != RUNTIME;
    }

    /** Returns how often in a row the owner has failed to write all records of an outgoing slot to its connection. */
    public int retries(int slot) {
        return (int) WORD.getAcquire(table, slot * SLOT_BYTES + RETRIES_AT);
    }

    /** Hands a slot over to the mailbox's owner, which gets a network connection for the slot. */
    public void handToOwner(int slot) {
        WORD.setVolatile(table, slot * SLOT_BYTES + RETRIES_AT, 0);
        WORD.setVolatile(table, slot * SLOT_BYTES + HOLDER_AT, OWNER);
    }

    /**
     * Takes a slot back from the mailbox's owner, unless the owner is using the slot at this moment. Messages that the
     * owner has not read from its connection are not lost, because the sender still has them.
     *
     * @return true if the slot now belongs to the runtime
     */
    public boolean takeBack(int slot) {
        int before = (int) WORD.compareAndExchange(table, slot * SLOT_BYTES + HOLDER_AT, OWNER, RUNTIME);
        return before == OWNER || before == RUNTIME;
    }

    /** Notifies the mailbox's owner that a new network connection is available for a slot. */
    public void offerConnection(int slot) {
        int unusedBefore = (int) WORD.getAndAdd(table, slot * SLOT_BYTES + OFFERS_AT, 1);
    }

    /**
     * Returns the open slot of an address.
     *
     * @throws MailboxException if the table contains invalid values
     */
    public OptionalInt find(Address address) throws MailboxException {
        int slot = findOpenOrFree(address);
        return slot < MailboxMemory.SLOTS && isOpen(slot) ? OptionalInt.of(slot) : OptionalInt.empty();
    }

    /**
     * Returns the open slot of an address. If there is none, returns the first free slot. If no slot is free, returns
     * the number of slots.
     */
    private int findOpenOrFree(Address address) throws MailboxException {
        MemorySegment wanted = MemorySegment.ofArray(address.encode());
        for (int slot = 0; slot < MailboxMemory.SLOTS; slot++) {
            int state = state(slot);
            if (state == FREE || state == OPEN && addressAt(slot).mismatch(wanted) < 0) {
                return slot;
            }
            if (state != CLAIMED && state != OPEN) {
                throw new MailboxException(Problem.BROKEN, "slot " + slot + " has the invalid state " + state);
            }
        }
        return MailboxMemory.SLOTS;
    }

    /**
     * Returns the open slot of an address. If there is none, claims the first free slot and creates a ring that begins
     * at position {@code first}.
     */
    int claim(Address address, long first) throws MailboxException {
        int slot = findOpenOrFree(address);
        while (slot < MailboxMemory.SLOTS) {
            if (isOpen(slot) && addressAt(slot).mismatch(MemorySegment.ofArray(address.encode())) < 0) {
                return slot;
            }
            if (WORD.compareAndSet(table, slot * SLOT_BYTES, FREE, CLAIMED)) {
                addressAt(slot).copyFrom(MemorySegment.ofArray(address.encode()));
                createRing(slot, first);
                return slot;
            }
            slot++; // another thread has just claimed this slot; all later slots are free or were claimed after it
        }
        throw new MailboxException(Problem.FULL, "all " + MailboxMemory.SLOTS + " slots are in use");
    }

    /** Replaces the ring of a slot by an empty ring that continues at this position. */
    void renew(int slot, long position) {
        WORD.setVolatile(table, slot * SLOT_BYTES, CLAIMED);
        createRing(slot, position);
    }

    /**
     * Disables open slots that have no ring. Such a slot was opened during a move, after the mailbox was sealed. The
     * list of pages to copy was already complete, so the new ring was not copied. The slot table was copied later and
     * contains the new slot. The sender has seen the seal and claims another slot.
     */
    void disableSlotsWithoutRing() {
        open().stream()
                .filter(slot -> RingMemory.isUnused(ringAt(slot)))
                .forEach(slot -> WORD.setVolatile(table, slot * SLOT_BYTES, CLAIMED));
    }

    private void createRing(int slot, long position) {
        RingMemory unusedRing = RingMemory.create(ringAt(slot), ringBytes, position);
        WORD.setVolatile(table, slot * SLOT_BYTES, OPEN);
    }
}
