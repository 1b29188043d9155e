package org.fulcrum.runtime.wire;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.PeerWatches;
import org.fulcrum.runtime.wire.Tickets.Ticket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stream port of this node. A connection begins with a TLS handshake and an OPEN frame, which names a purpose and
 * usually a ticket of this node. All other connections are closed and logged. Each connection has its own platform
 * thread, which also calls the {@link Acceptor}.
 */
public final class StreamServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StreamServer.class);

    /** Timeout for each read and write until a connection is open, in milliseconds. */
    static final long OPEN_TIMEOUT_MILLIS = 15_000;

    /** Max length of a token. */
    public static final int MAX_TOKEN_BYTES = 256;

    private static final int MAX_OPEN_BYTES = 256;

    private final StreamSocket listener;
    private final Tickets tickets;
    private final Map<Integer, Acceptor> services = new ConcurrentHashMap<>();
    private final PendingConnections pending = new PendingConnections();
    private final RefusalLog refusals = new RefusalLog("stream port");
    private final Credentials credentials;
    private final StreamClient client;

    private volatile boolean closed;

    /** Listens on an address. Port 0 selects any free port. */
    public StreamServer(InetAddress address, int port, Credentials credentials) throws IOException {
        this(address, port, credentials, false);
    }

    /** Listens on an address. If {@code protectsAll} is true, pages and messages are also encrypted within the site. */
    public StreamServer(InetAddress address, int port, Credentials credentials, boolean protectsAll)
            throws IOException {
        this.credentials = credentials;
        client = new StreamClient(credentials, protectsAll);
        tickets = new Tickets(credentials.enabled());
        listener = StreamSocket.listen(address, port);
        Thread.ofPlatform().daemon().name("stream port").start(this::accept);
    }

    /** Returns whether the certificate at the other end of a stream names another site. */
    public boolean isFromOtherSite(FrameStream stream) {
        return stream.peer()
                .filter(peer -> !peer.site().equals(credentials.self().site()))
                .isPresent();
    }

    /** Returns the number of the stream port. */
    public int port() {
        return listener.port();
    }

    /** Returns a client with the credentials of this node. */
    public StreamClient client() {
        return client;
    }

    /** Accepts connections for a purpose without a ticket, from every node or person with a valid certificate. */
    public void serve(int purpose, Acceptor acceptor) {
        services.put(purpose, acceptor);
    }

    /** Returns the identity of this node. */
    public Identity self() {
        return credentials.self();
    }

    /**
     * Returns the peer of a stream as the holder of a ticket. With {@code security=off}, the result is a placeholder.
     */
    public Identity holderAt(FrameStream stream) {
        return stream.peer().orElse(self());
    }

    /** Runs an action when the peer of a stream is forbidden, even if the stream has ended before. */
    public PeerWatches.Watch whenForbidden(FrameStream stream, Runnable action) {
        return credentials.watches().add(holderAt(stream), action);
    }

    /** Returns the token of a ticket with which the holder can connect once, within {@code lifeMillis} milliseconds. */
    public String issueToken(int purpose, Identity holder, long lifeMillis, Acceptor acceptor) {
        return Tickets.token(tickets.add(Ticket.once(purpose, Optional.of(holder), lifeMillis, acceptor)), self());
    }

    /** Returns the token of a ticket with which the holder can connect again and again, until {@link #revokeToken}. */
    public String issueLastingToken(int purpose, Identity holder, Acceptor acceptor) {
        return Tickets.token(tickets.add(new Ticket(purpose, Optional.of(holder), 0, true, acceptor)), self());
    }

    /**
     * Returns a number that opens the port once for the caller of a job, which has no certificate. The number travels
     * unencrypted, so the acceptor must authenticate the caller.
     */
    public String issueJobNumber(long lifeMillis, Acceptor acceptor) {
        return tickets.add(Ticket.once(Frames.PURPOSE_JOB, Optional.empty(), lifeMillis, acceptor));
    }

    /** Makes a token invalid. */
    public void revokeToken(String token) {
        tickets.remove(Tickets.numberOf(token));
    }

    private void accept() {
        while (!closed) {
            try {
                StreamSocket socket = listener.accept();
                String address = socket.peerAddress();
                pending.add(address, socket)
                        .ifPresent(busiest -> refusals.refused(busiest, "too many unfinished handshakes"));
                startHandler(socket, address);
            } catch (IOException e) {
                if (!closed) {
                    LOG.warn(
                            LogEvent.NETWORK_ERROR,
                            "stream port: cannot accept a connection, retrying: {}",
                            e.getMessage());
                    pause();
                }
            }
        }
    }

    private void startHandler(StreamSocket socket, String address) throws IOException {
        try {
            Thread.ofPlatform().daemon().name("stream").start(() -> handle(socket, address));
        } catch (OutOfMemoryError noThread) {
            pending.remove(address, socket);
            socket.close();
            throw new IOException(noThread.getMessage(), noThread);
        }
    }

    /**
     * Waits 100 ms after an error. The usual cause is a lack of descriptors, and an immediate retry would only waste
     * processor time.
     */
    private static void pause() {
        try {
            Thread.sleep(100);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void handle(StreamSocket socket, String address) {
        FrameStream stream = new FrameStream(socket);
        Acceptor acceptor;
        try {
            acceptor = admit(stream);
        } catch (IOException | RuntimeException e) {
            pending.remove(address, socket);
            refusals.refused(address, String.valueOf(e.getMessage()));
            stream.close();
            return;
        }
        pending.remove(address, socket);
        try {
            acceptor.opened(stream);
        } catch (IOException | RuntimeException | Error e) {
            LOG.warn(LogEvent.NETWORK_ERROR, "stream port: connection closed: {}", Failures.describe(e));
            stream.close();
        }
    }

    private Acceptor admit(FrameStream stream) throws IOException {
        stream.socket().timeout(OPEN_TIMEOUT_MILLIS);
        if (stream.socket().beginsWithTls()) {
            if (!credentials.enabled()) {
                throw new StreamRefused("the peer uses TLS, but this node has security=off");
            }
            stream.socket().cutWhenForbidden(credentials.watches(), stream.startTls(credentials, false));
        }
        stream.limit(MAX_OPEN_BYTES);
        stream.receive();
        if (stream.type() != Frames.OPEN) {
            throw new IOException("received a frame of type " + stream.type() + " instead of OPEN");
        }
        FrameReader reader = stream.reader();
        String number = reader.string(MAX_TOKEN_BYTES);
        int purpose = reader.u8();
        boolean endsTls = reader.remaining() > 0 && reader.bool() && client.mayEndTls(stream, purpose);
        Acceptor acceptor;
        try {
            acceptor = findAcceptor(stream, number, purpose);
        } catch (StreamRefused e) {
            stream.send(Frames.REFUSED, 0, Wire.text(String.valueOf(e.getMessage())));
            throw e;
        }
        stream.limit(FrameStream.MAX_FRAME_BYTES);
        stream.socket().timeout(0);
        stream.send(Frames.OPENED, 0, Wire.writer().putBoolean(endsTls).payload());
        if (endsTls) {
            stream.socket().endTls();
        }
        return acceptor;
    }

    private Acceptor findAcceptor(FrameStream stream, String number, int purpose) throws StreamRefused {
        if (credentials.enabled() && stream.peer().isEmpty() && purpose != Frames.PURPOSE_JOB) {
            throw new StreamRefused("TLS with a certificate of the cluster is required");
        }
        Acceptor service = services.get(purpose);
        return service != null ? service : tickets.redeem(number, purpose, stream.peer());
    }

    @Override
    public void close() {
        closed = true;
        listener.close();
    }
}
