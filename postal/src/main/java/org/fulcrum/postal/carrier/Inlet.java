package org.fulcrum.postal.carrier;

import java.lang.foreign.MemorySegment;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.postal.mailbox.MailboxException;
import org.fulcrum.postal.mailbox.MailboxException.Problem;
import org.fulcrum.postal.mailbox.MailboxMemory;
import org.fulcrum.postal.mailbox.Waker;
import org.fulcrum.postal.ring.Records;
import org.fulcrum.postal.ring.RingException;
import org.fulcrum.postal.ring.RingMemory;

/**
 * Writes records from another node into an incoming ring. Not thread-safe. There is only one inlet per ring at a time.
 */
public final class Inlet {
    /**
     * Max number of attempts per commit. A commit is tried again if a move has sealed and unsealed the ring meanwhile.
     * A sealed ring accepts no records.
     */
    private static final int MAX_TRIES = 3;

    /** Results of a commit. */
    public enum Outcome {
        /** All records are in the ring. */
        COMMITTED,
        /**
         * The ring is full and may contain only a part of the records. The caller tries again later, with the rest or
         * with all records.
         */
        FULL,
        /**
         * The ring is sealed, because the receiver is being moved. The remaining records must be sent to the receiver's
         * new node.
         */
        SEALED
    }

    private final MailboxMemory mailbox;
    private final Waker waker;
    private final int slot;
    private final RingMemory ring;
    private long position;

    /**
     * Opens the ring of a sender. If the sender has no slot yet, claims a slot.
     *
     * @param first position at which the ring of a new slot begins: a multiple of 16, at least the size of a ring
     * @throws MailboxException if the mailbox or the ring is sealed, busy, full or broken
     * @throws RingException if the ring is corrupt
     */
    public Inlet(MailboxMemory mailbox, Address sender, long first, Waker waker)
            throws MailboxException, RingException {
        this.mailbox = mailbox;
        this.waker = waker;
        slot = mailbox.claimIncoming(sender, first);
        if (!mailbox.incoming().takeBack(slot)) {
            throw new MailboxException(Problem.BUSY, mailbox.owner() + " is receiving through its own connection");
        }
        ring = mailbox.incoming().ring(slot);
        long head = ring.head();
        if (isSealed(readTail(head))) {
            throw new MailboxException(Problem.SEALED, mailbox.owner() + " is being moved");
        }
        if (head != position) {
            mailbox.notifyArrival(slot, waker); // an earlier writer may have died before it notified the owner
        }
    }

    /** Returns the position behind the last record in the ring. Does not read the ring again. */
    public long position() {
        return position;
    }

    /**
     * Reads the ring's tail and updates the position. Returns the tail field. The field's lowest bit is 1 if the ring
     * is sealed.
     */
    private long readTail(long head) throws RingException {
        long tail = ring.tail();
        // While an earlier stream still writes, the tail can be more than one ring ahead of a head that was read first.
        long secondHead = ring.head();
        long laterHead = Math.min(secondHead, tail >>> 1);
        if (tail >>> 1 < Math.max(position, ring.dataBytes())
                || head < 0
                || head > laterHead
                || !ring.areValidCounters(laterHead, tail >>> 1)) {
            throw new RingException("invalid ring counters: head " + head + " and then " + secondHead + ", tail "
                    + (tail >>> 1) + ", size " + ring.dataBytes() + " bytes, last known tail " + position);
        }
        position = tail >>> 1;
        return tail;
    }

    private static boolean isSealed(long tail) {
        return (tail & 1) != 0;
    }

    /**
     * Commits complete records. Records that are already in the ring are skipped.
     *
     * @param from position of the first byte
     * @param bytes the records; no other thread may write to this memory
     * @throws RingException if the bytes are not complete records, if records before them are missing, or if the ring
     *     is corrupt
     */
    public Outcome commit(long from, MemorySegment bytes) throws RingException {
        Records records = new Records(bytes, from, ring.dataBytes());
        if (bytes.byteSize() % RingMemory.ALIGNMENT != 0
                || records.endOfLastComplete(0, bytes.byteSize()) != bytes.byteSize()
                || from > RingMemory.MAX_POSITION) {
            throw new RingException(
                    bytes.byteSize() + " bytes at position " + from + " do not end with a complete record");
        }
        for (int i = 0; i < MAX_TRIES; i++) {
            long before = position;
            long head = ring.head();
            boolean sealed = isSealed(readTail(head));
            if (i > 0 && position != before) {
                throw new RingException("another writer has committed records up to position " + position);
            }
            long present = position - from;
            if (present >= bytes.byteSize()) {
                return Outcome.COMMITTED;
            }
            if (sealed) {
                return Outcome.SEALED;
            }
            if (present < 0 || records.endOfLastComplete(0, present) != present) {
                throw new RingException("the records begin at position " + from + ", but the ring ends at " + position);
            }
            long freeBytes = Math.max(0, ring.dataBytes() - (position - head));
            long end = records.endOfLastComplete(present, Math.min(bytes.byteSize(), present + freeBytes));
            if (end == present) {
                return Outcome.FULL;
            }
            if (append(bytes.asSlice(present, end - present))) {
                return end == bytes.byteSize() ? Outcome.COMMITTED : Outcome.FULL;
            }
        }
        return Outcome.FULL; // the ring was sealed and unsealed again during each attempt; the caller tries later
    }

    private boolean append(MemorySegment records) {
        long next = position + records.byteSize();
        ring.setReserve(next); // stored before the records are written: a move copies the ring up to this position
        ring.copyIn(position, records);
        boolean committed = ring.moveTail(position, next);
        if (committed) {
            position = next;
            mailbox.notifyArrival(slot, waker);
        }
        return committed;
    }
}
