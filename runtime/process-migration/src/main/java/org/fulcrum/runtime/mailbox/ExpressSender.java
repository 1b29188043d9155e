package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import java.util.function.IntPredicate;
import org.fulcrum.postal.carrier.CarrierFrames;
import org.fulcrum.postal.carrier.CarrierFrames.Hello;
import org.fulcrum.postal.mailbox.MailboxException;
import org.fulcrum.postal.mailbox.MailboxMemory;
import org.fulcrum.postal.ring.RingException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to the receiver's node, which the sending process will use directly. Waits until the sender takes the
 * connection, and then until the sender loses it or gives it back. Thread-safe.
 */
final class ExpressSender implements Connections.Offer {
    private static final Logger LOG = LoggerFactory.getLogger(ExpressSender.class);

    /**
     * Interval for checking whether the connection still works, in milliseconds. The sender may be busy with other work
     * and not notice a broken connection.
     */
    private static final long POLL_INTERVAL_MILLIS = 200;

    /** Time for which a sender may leave records unwritten without trying again. */
    private static final long MAX_ABSENCE_NANOS = 1_000_000_000;

    private final MailboxMemory mailbox;
    private final int slot;
    private final SocketBytes stream;
    private final Runnable stopCarrier;
    private volatile boolean taken;
    private boolean closed;
    private long firstPosition;
    private int retries;
    private long retriedNanos;

    /**
     * Creates a connection that the sender has not taken yet.
     *
     * @param mailbox mailbox of the sender
     * @param slot number of the slot in this mailbox that contains the messages for the receiver
     * @param stream new stream on which nothing has been sent yet
     * @param stopCarrier stops the runtime's own stream for the slot, and returns when that stream has ended
     */
    ExpressSender(MailboxMemory mailbox, int slot, SocketBytes stream, Runnable stopCarrier) {
        this.mailbox = mailbox;
        this.slot = slot;
        this.stream = stream;
        this.stopCarrier = stopCarrier;
    }

    @Override
    public synchronized boolean give(IntPredicate sendDescriptor) {
        if (closed) {
            return false;
        }
        taken = true;
        stopCarrier.run();
        try {
            Hello hello = new Hello(
                    mailbox.ringBytes(),
                    mailbox.outgoing().ring(slot).head(),
                    mailbox.owner(),
                    mailbox.outgoing().address(slot),
                    true);
            firstPosition = hello.firstPosition();
            CarrierFrames.writeHello(hello, stream);
            mailbox.outgoing().handToOwner(slot);
            if (sendDescriptor.test(stream.descriptor())) {
                return true;
            }
            boolean unusedBack = mailbox.outgoing().takeBack(slot);
        } catch (IOException | MailboxException | RingException | IllegalArgumentException failed) {
            LOG.debug("{} gets no connection: {}", mailbox.owner(), failed.getMessage());
        }
        close();
        return false;
    }

    /**
     * Returns true as soon as the sender begins to take the connection. The result stays true when the connection ends.
     */
    boolean isTaken() {
        return taken;
    }

    /**
     * Waits until the runtime can use the slot for this receiver again. This is the case when the sender has given the
     * slot back. It is also the case when the sender is busy with other work, while its connection is broken or its
     * records are unwritten.
     *
     * @return false if the receiver has confirmed nothing
     */
    synchronized boolean awaitReturn() throws InterruptedException {
        while (!closed
                && mailbox.outgoing().isHeldByOwner(slot)
                && !((stream.peerGone() || hasLeftRecords())
                        && mailbox.outgoing().takeBack(slot))) {
            wait(POLL_INTERVAL_MILLIS);
        }
        boolean wasUsed = !closed && hasProgressed();
        close();
        return wasUsed;
    }

    private boolean hasLeftRecords() {
        int latest = mailbox.outgoing().retries(slot);
        if (latest != retries) {
            retries = latest;
            retriedNanos = System.nanoTime();
        }
        return retries != 0 && System.nanoTime() - retriedNanos > MAX_ABSENCE_NANOS;
    }

    private boolean hasProgressed() {
        try {
            return mailbox.outgoing().ring(slot).head() != firstPosition;
        } catch (RingException broken) {
            return false;
        }
    }

    /** Wakes {@link #awaitReturn}, because the sender may have given the slot back. */
    synchronized void wake() {
        notifyAll();
    }

    /** Closes the connection, even if the sender is using it. The mailbox is not accessed after this. */
    synchronized void close() {
        if (!closed) {
            closed = true;
            stream.release();
            notifyAll();
        }
    }
}
