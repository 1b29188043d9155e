package org.fulcrum.runtime.wire;

import java.io.IOException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.linux.FrameStream;
import org.fulcrum.runtime.linux.StreamSocket;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stream port of this node. A connection must begin with an OPEN frame that contains a token issued by this node.
 * All other connections are closed, with one log line each. Each connection has its own platform thread, which also
 * calls the {@link Acceptor}.
 */
public final class StreamServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StreamServer.class);

    /** Timeout for connecting to another node, in milliseconds. */
    private static final long CONNECT_TIMEOUT_MILLIS = 5_000;

    /** Timeout for the token of a new connection and for the answer to it, in milliseconds. */
    static final long OPEN_TIMEOUT_MILLIS = 15_000;

    private static final int TOKEN_BYTES = 16;
    private static final int MAX_TOKEN_CHARACTERS = 64;
    private static final int MAX_OPEN_BYTES = 256;

    /** Takes over an accepted connection. Runs on the thread of this connection. */
    public interface Acceptor {
        /** Called with a stream whose token was valid. From now on, only the acceptor may receive from the stream. */
        void opened(FrameStream stream) throws IOException;
    }

    /** Thrown when another node refuses a connection. Trying again does not help. */
    public static final class Refused extends IOException {
        private static final long serialVersionUID = 1L;

        Refused(String message) {
            super(message);
        }
    }

    private record Ticket(int purpose, long expiresNanos, boolean reusable, Acceptor acceptor) {
        boolean expired(long now) {
            return !reusable && expiresNanos - now < 0;
        }
    }

    private final StreamSocket listener;
    private final Map<String, Ticket> tickets = new ConcurrentHashMap<>();
    private final Map<Integer, Acceptor> services = new ConcurrentHashMap<>();
    private final PendingConnections pending = new PendingConnections();
    private final RefusalLog refusals = new RefusalLog();
    private final Credentials credentials;
    private final StreamClient client;
    private final SecureRandom random = new SecureRandom();
    private volatile boolean closed;

    /** Listens on an address. Port 0 selects any free port. */
    public StreamServer(InetAddress address, int port) throws IOException {
        this(address, port, Credentials.off(Identity.node("local", "local")));
    }

    /** Listens on an address. Port 0 selects any free port. */
    public StreamServer(InetAddress address, int port, Credentials credentials) throws IOException {
        this.credentials = credentials;
        client = new StreamClient(credentials);
        listener = StreamSocket.listen(address, port);
        Thread.ofPlatform().daemon().name("stream port").start(this::accept);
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

    /** Returns a new token that opens the port for one connection, within {@code lifeMillis} milliseconds. */
    public String issueToken(int purpose, long lifeMillis, Acceptor acceptor) {
        return addTicket(new Ticket(purpose, System.nanoTime() + lifeMillis * 1_000_000, false, acceptor));
    }

    /** Returns a new token that opens the port for any number of connections, until {@link #revokeToken} is called. */
    public String issueReusableToken(int purpose, Acceptor acceptor) {
        return addTicket(new Ticket(purpose, 0, true, acceptor));
    }

    private String addTicket(Ticket ticket) {
        byte[] bytes = new byte[TOKEN_BYTES];
        random.nextBytes(bytes);
        String token = HexFormat.of().formatHex(bytes);
        long now = System.nanoTime();
        tickets.values().removeIf(t -> t.expired(now));
        tickets.put(token, ticket);
        return token;
    }

    /** Makes a token invalid. */
    public void revokeToken(String token) {
        tickets.remove(token);
    }

    private void accept() {
        while (!closed) {
            try {
                StreamSocket socket = listener.accept();
                String address = socket.peerAddress();
                pending.add(address, socket)
                        .ifPresent(busiest -> refusals.refused(busiest, "too many unfinished handshakes"));
                Thread.ofPlatform().daemon().name("stream").start(() -> handle(socket, address));
            } catch (IOException e) {
                if (!closed) {
                    LOG.warn("stream port: cannot accept a connection, retrying: {}", e.getMessage());
                    pause();
                }
            }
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
        } catch (IOException e) {
            LOG.warn("stream port: connection closed: {}", e.getMessage());
            stream.close();
        }
    }

    private Acceptor admit(FrameStream stream) throws IOException {
        stream.socket().timeout(OPEN_TIMEOUT_MILLIS);
        if (stream.socket().beginsWithTls()) {
            if (!credentials.enabled()) {
                throw new Refused("the peer uses TLS, but this node has security=off");
            }
            stream.startTls(credentials, false);
        }
        stream.limit(MAX_OPEN_BYTES);
        stream.receive();
        if (stream.type() != Frames.OPEN) {
            throw new IOException("received a frame of type " + stream.type() + " instead of a token");
        }
        FrameReader reader = stream.reader();
        String token = reader.string(MAX_TOKEN_CHARACTERS);
        int purpose = reader.u8();
        reader.requireEnd();
        Acceptor acceptor;
        try {
            acceptor = findAcceptor(stream, token, purpose);
        } catch (Refused e) {
            stream.send(Frames.REFUSED, 0, Wire.text(String.valueOf(e.getMessage())));
            throw e;
        }
        stream.limit(FrameStream.MAX_FRAME_BYTES);
        stream.socket().timeout(0);
        stream.send(Frames.OPENED, 0, new byte[0]);
        return acceptor;
    }

    private Acceptor findAcceptor(FrameStream stream, String token, int purpose) throws Refused {
        Acceptor service = services.get(purpose);
        if (service != null) {
            if (credentials.enabled() && stream.peer().isEmpty()) {
                throw new Refused("TLS with a certificate of the cluster is required");
            }
            return service;
        }
        Ticket ticket = tickets.get(token);
        if (ticket != null && !ticket.reusable()) {
            ticket = tickets.remove(token); // if two connections send the same token, only one is accepted
        }
        if (ticket == null || ticket.purpose() != purpose || ticket.expired(System.nanoTime())) {
            throw new Refused("unknown or expired token");
        }
        return ticket.acceptor();
    }

    /**
     * Connects to another node's stream port.
     *
     * @throws IOException if the node cannot be reached or refuses the token
     */
    public static FrameStream open(String host, int port, String token, int purpose) throws IOException {
        return open(host, port, token, purpose, 0);
    }

    /**
     * Connects to another node's stream port.
     *
     * @param connectionNumber number of the connection; for {@link Frames#PURPOSE_REATTACH}, the host accepts only a
     *     higher number than before
     * @throws IOException if the node cannot be reached or refuses the token
     */
    public static FrameStream open(String host, int port, String token, int purpose, long connectionNumber)
            throws IOException {
        StreamSocket socket = StreamSocket.connect(InetAddress.getByName(host), port, CONNECT_TIMEOUT_MILLIS);
        FrameStream stream = new FrameStream(socket);
        try {
            socket.timeout(OPEN_TIMEOUT_MILLIS);
            stream.send(Frames.OPEN, connectionNumber, Wire.open(token, purpose));
            stream.receive();
            if (stream.type() != Frames.OPENED) {
                throw new Refused("node at " + host + ":" + port + " refused the connection: "
                        + (stream.type() == Frames.REFUSED ? Wire.text(stream.payload()) : "frame " + stream.type()));
            }
            socket.timeout(0);
            return stream;
        } catch (IOException e) {
            stream.close();
            throw e;
        }
    }

    @Override
    public void close() {
        closed = true;
        listener.close();
    }
}
