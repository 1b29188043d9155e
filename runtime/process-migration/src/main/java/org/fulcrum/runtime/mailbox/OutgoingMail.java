package org.fulcrum.runtime.mailbox;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.fulcrum.postal.carrier.CarrierSender;
import org.fulcrum.postal.carrier.Ending;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.postal.mailbox.Fault;
import org.fulcrum.postal.mailbox.MailboxMemory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the messages from one mailbox on this node to one receiver on another node. Opens a stream to the receiver's
 * node, and a new stream after each move of the receiver.
 *
 * <p>If the sender sends many messages, a second stream is opened. The sending process can take this stream and use it
 * directly. The first stream then ends.
 */
final class OutgoingMail implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OutgoingMail.class);

    /**
     * First pause before a new search for the receiver, in milliseconds. Each further pause is a quarter longer, up to
     * {@link #MAX_PAUSE_MILLIS}. So the sender finds the receiver soon after a migration of any length.
     */
    private static final long FIRST_PAUSE_MILLIS = 1;

    private static final long MAX_PAUSE_MILLIS = 500;

    /** Number of notifications about new messages after which a direct connection is made for the sender. */
    private static final int NOTIFICATIONS_BEFORE_EXPRESS = 16;

    private final PostOffice office;
    private final MailboxQuery query;
    private final MailboxMemory mailbox;
    private final int slot;
    private final int uid;
    private final Address receiver;
    private final Thread thread;
    private final Address sender;
    private final AtomicInteger notifications = new AtomicInteger();
    private boolean closed;
    private volatile boolean encrypted;
    private volatile Optional<CarrierSender> carrier = Optional.empty();
    private volatile Optional<ExpressSender> express = Optional.empty();

    OutgoingMail(PostOffice office, MailboxMemory mailbox, int slot, Address receiver, int uid) {
        this.office = office;
        this.mailbox = mailbox;
        this.slot = slot;
        this.receiver = receiver;
        sender = mailbox.owner();
        this.uid = uid;
        query = office.query(sender, receiver, uid);
        thread = Thread.ofPlatform()
                .daemon()
                .name("mail " + sender + " to " + receiver)
                .start(this::run);
    }

    private void run() {
        MailboxSearch route = new MailboxSearch(office, query);
        long pause = FIRST_PAUSE_MILLIS;
        try {
            while (isWanted()) {
                boolean carried = mailbox.outgoing().takeBack(slot) && carry(route.find());
                Optional<ExpressSender> taken = express.filter(ExpressSender::isTaken);
                boolean hasExpressFailed = taken.isPresent() && !taken.get().awaitReturn();
                endExpress();
                if (!hasExpressFailed) {
                    notifications.set(0);
                }
                pause = carried ? FIRST_PAUSE_MILLIS : Math.min(pause + pause / 4 + 1, MAX_PAUSE_MILLIS);
                TimeUnit.MILLISECONDS.sleep(pause);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean carry(MailboxSearch.SearchResult found) {
        if (found.code() == MailboxLocation.Code.ENDED) {
            fail(Fault.ENDED, receiver + " has ended");
        }
        return found.stream().isPresent() && carry(found.stream().get());
    }

    private synchronized boolean isWanted() {
        return !closed && mailbox.outgoing().fault(slot) == Fault.NONE;
    }

    /**
     * Carries messages over a stream until the stream ends. Returns true if the stream was cut, so that a new stream
     * should be opened after the shortest pause.
     */
    private boolean carry(SocketBytes stream) {
        encrypted = stream.isEncrypted();
        try {
            CarrierSender next = new CarrierSender(
                    mailbox,
                    slot,
                    stream,
                    task -> Thread.ofPlatform()
                            .daemon()
                            .name("mail tails of " + receiver)
                            .start(task));
            if (!startCarrier(next)) {
                return false;
            }
            try {
                Ending ending = next.run();
                LOG.debug("{} to {}: {}", sender, receiver, ending);
                if (ending.reason().fault() != Fault.NONE) {
                    fail(ending.reason().fault(), ending.text());
                }
                return ending.reason() == Ending.Reason.CUT;
            } finally {
                carrierEnded();
            }
        } finally {
            stream.release();
        }
    }

    private synchronized boolean startCarrier(CarrierSender next) {
        boolean wanted = !closed && !express.map(ExpressSender::isTaken).orElse(false);
        if (wanted) {
            carrier = Optional.of(next);
        }
        return wanted;
    }

    private synchronized void carrierEnded() {
        carrier = Optional.empty();
        notifyAll();
    }

    private synchronized void fail(Fault fault, String cause) {
        if (!closed) {
            LOG.debug("{} can send nothing to {} any more: {}", sender, receiver, cause);
            mailbox.outgoing().setFault(slot, fault);
        }
    }

    /** Called when the sender has written new messages, or has given its direct connection back. */
    void onDeparture() {
        carrier.ifPresent(CarrierSender::notifyDeparture);
        express.ifPresent(ExpressSender::wake);
        int count = notifications.incrementAndGet();
        // A direct connection is first tried after 16 notifications. If this fails, the connection is tried again each
        // time the number of notifications has doubled.
        if (count >= NOTIFICATIONS_BEFORE_EXPRESS
                && Integer.bitCount(count) == 1
                && express.isEmpty()
                && !encrypted
                && mailbox.ownerCanConnect()
                && slot < Connections.MAX_SLOTS) {
            Thread.ofPlatform()
                    .daemon()
                    .name("connection to " + receiver)
                    .start(() ->
                            new MailboxSearch(office, query).find().stream().ifPresent(this::offerExpress));
        }
    }

    private String connectionName() {
        return sender.fileName() + Connections.OUTGOING + slot;
    }

    /** Offers the sender a direct connection, which replaces the stream of the runtime once the sender takes it. */
    private synchronized void offerExpress(SocketBytes stream) {
        if (closed || carrier.isEmpty() || express.isPresent() || stream.isEncrypted()) {
            stream.release();
            return;
        }
        ExpressSender next = new ExpressSender(mailbox, slot, stream, this::stopCarrier);
        express = Optional.of(next);
        office.connections(uid).offer(connectionName(), next);
        mailbox.outgoing().offerConnection(slot);
    }

    private void stopCarrier() {
        Optional<CarrierSender> running = carrier;
        running.ifPresent(CarrierSender::close);
        boolean interrupted = false;
        while (carrier.isPresent()) {
            try {
                awaitCarrier();
            } catch (InterruptedException later) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void awaitCarrier() throws InterruptedException {
        while (carrier.isPresent()) {
            wait();
        }
    }

    /**
     * Closes the direct connection, because the receiver has moved or the sender no longer uses the connection. Another
     * connection can be made later.
     */
    private void endExpress() {
        Optional<ExpressSender> old;
        synchronized (this) {
            old = express;
            express = Optional.empty();
        }
        // The lock must be free here, because a sender that takes the connection waits for the end of the runtime's
        // stream.
        old.ifPresent(connection -> {
            office.connections(uid).withdraw(connectionName(), connection);
            connection.close();
        });
    }

    /**
     * Stops the transport. When this method returns, the mailbox is no longer used. The thread may still wait until
     * another node answers where the receiver is. A process that is about to move does not wait for this answer.
     */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        thread.interrupt();
        stopCarrier();
        endExpress();
    }
}
