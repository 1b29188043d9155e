package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntPredicate;
import org.fulcrum.postal.carrier.CarrierFrames;
import org.fulcrum.postal.carrier.CarrierFrames.Code;
import org.fulcrum.postal.carrier.CarrierFrames.Hello;
import org.fulcrum.postal.carrier.Ending;
import org.fulcrum.postal.carrier.Ending.Reason;
import org.fulcrum.postal.carrier.Reception;
import org.fulcrum.postal.mailbox.MailboxException;
import org.fulcrum.postal.mailbox.MailboxMemory;

/**
 * A connection from a sender on another node, which the receiving process will use directly. Waits until the receiver
 * takes the connection, and then until the connection ends.
 */
final class ExpressReception implements Reception, Connections.Offer {
    /**
     * Interval for checking whether the connection has ended, in milliseconds. The runtime then closes its own
     * descriptor.
     */
    private static final long POLL_INTERVAL_MILLIS = 500;

    /**
     * The receiver asks for a connection only once, and its request can fail. The sender gets no answer then, so it
     * must return to the carrier after this time.
     */
    private static final long OFFER_NANOS = 2_000_000_000L;

    private final Hello hello;
    private final MailboxMemory mailbox;
    private final SocketBytes stream;
    private final Connections connections;
    private final CountDownLatch ended = new CountDownLatch(1);
    private int slot;
    private boolean taken;
    private boolean closed;

    /** Creates the reception for a connection whose HELLO frame has been read. */
    ExpressReception(Hello hello, MailboxMemory mailbox, SocketBytes stream, Connections connections) {
        this.hello = hello;
        this.mailbox = mailbox;
        this.stream = stream;
        this.connections = connections;
    }

    @Override
    public Ending run() {
        try {
            return offerConnection();
        } catch (IOException cut) {
            return new Ending(Reason.CUT, String.valueOf(cut.getMessage()));
        } finally {
            ended.countDown();
        }
    }

    private Ending offerConnection() throws IOException {
        try {
            slot = mailbox.claimIncoming(hello.sender(), hello.firstPosition());
        } catch (MailboxException refused) {
            CarrierFrames.refuse(refused, stream);
            return new Ending(Reason.CUT, String.valueOf(refused.getMessage()));
        }
        if (stream.isEncrypted()
                || !mailbox.ownerCanConnect()
                || hello.ringBytes() != mailbox.ringBytes()
                || slot >= Connections.MAX_SLOTS) {
            CarrierFrames.refuse(Code.UNREACHABLE, stream);
            return new Ending(Reason.CUT, "the receiver takes no connection");
        }
        String name = mailbox.owner().fileName() + Connections.INCOMING + slot;
        connections.offer(name, this);
        mailbox.incoming().offerConnection(slot);
        mailbox.notifyArrival(slot, Futex.SHARED);
        try {
            awaitEndOfConnection();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            connections.withdraw(name, this);
        }
        return new Ending(Reason.CLOSED, "over");
    }

    private synchronized void awaitEndOfConnection() throws InterruptedException {
        long deadline = System.nanoTime() + OFFER_NANOS;
        // After the sender has closed the connection, the receiver can still read the rest by its own descriptor.
        while (!closed && !stream.peerGone()) {
            wait(POLL_INTERVAL_MILLIS);
            if (taken ? !mailbox.incoming().isHeldByOwner(slot) : System.nanoTime() - deadline > 0) {
                close();
            }
        }
    }

    @Override
    public synchronized boolean give(IntPredicate sendDescriptor) {
        if (closed || taken) {
            return false;
        }
        taken = true;
        mailbox.incoming().handToOwner(slot);
        boolean given = sendDescriptor.test(stream.descriptor());
        if (!given) {
            boolean unusedBack = mailbox.incoming().takeBack(slot);
            close();
        }
        return given;
    }

    @Override
    public synchronized void close() {
        closed = true;
        stream.close();
        notifyAll();
    }

    @Override
    public void awaitEnd() throws InterruptedException {
        ended.await();
    }
}
