package org.fulcrum.runtime.mailbox;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.postal.carrier.CarrierFrames;
import org.fulcrum.postal.carrier.CarrierFrames.Code;
import org.fulcrum.postal.carrier.CarrierFrames.Hello;
import org.fulcrum.postal.carrier.CarrierReceiver;
import org.fulcrum.postal.carrier.Reception;
import org.fulcrum.postal.mailbox.Address;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives messages from other nodes for the mailboxes on this node. Each pair of sender and receiver has at most one
 * stream at a time. Thread-safe.
 */
final class IncomingMail {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingMail.class);

    private record Pair(Address sender, Address receiver) {}

    private final Map<Pair, Reception> receptions = new HashMap<>();

    /** Receives messages for one receiver from a stream, until the stream ends. */
    void receive(SocketBytes stream, Address receiver, Path file, Connections connections) throws IOException {
        Hello hello;
        try {
            hello = CarrierFrames.readHello(stream);
        } catch (EOFException closed) {
            LOG.debug("a sender has not taken its connection to {}", receiver); // it has moved or ended meanwhile
            return;
        }
        if (!hello.receiver().equals(receiver)) {
            throw new IOException("a stream for " + receiver + " is used for " + hello.receiver());
        }
        try (MappedMailbox mailbox = new MappedMailbox(file)) {
            Reception reception = hello.express()
                    ? new ExpressReception(hello, mailbox.memory(), stream, connections)
                    : new CarrierReceiver(hello, mailbox.memory(), stream, Futex.SHARED);
            Pair pair = new Pair(hello.sender(), receiver);
            replaceReception(pair, reception);
            try {
                LOG.debug("{}: {}", pair, reception.run());
            } finally {
                synchronized (receptions) {
                    receptions.remove(pair, reception);
                }
            }
        } catch (NoSuchFileException moved) {
            CarrierFrames.refuse(Code.NOT_HERE, stream); // the sender searches again
        } catch (IOException gone) {
            CarrierFrames.refuse(Code.NOT_HERE, stream);
            throw gone;
        }
    }

    private void replaceReception(Pair pair, Reception next) throws IOException {
        Reception previous;
        synchronized (receptions) {
            previous = receptions.put(pair, next);
        }
        if (previous != null) {
            previous.close();
            try {
                previous.awaitEnd();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", stopped);
            }
        }
    }

    /** Ends the streams to a closed mailbox. Does not wait until their threads have finished. */
    void close(Address receiver) {
        List<Reception> matching;
        synchronized (receptions) {
            matching = receptions.entrySet().stream()
                    .filter(e -> e.getKey().receiver().equals(receiver))
                    .map(Map.Entry::getValue)
                    .toList();
        }
        matching.forEach(Reception::close);
    }
}
