package org.fulcrum.runtime.wire;

import java.io.IOException;
import java.net.InetAddress;
import javax.net.ssl.SSLException;
import org.fulcrum.runtime.linux.crypto.LibCryptoProvider;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;

/** Connects to the stream ports of nodes. Thread-safe. */
public final class StreamClient {
    private static final long CONNECT_TIMEOUT_MILLIS = 5_000;

    private final Credentials credentials;
    private final boolean protectsAll;

    /** Creates a client that identifies itself with these credentials. */
    public StreamClient(Credentials credentials) {
        this(credentials, false);
    }

    StreamClient(Credentials credentials, boolean protectsAll) {
        this.credentials = credentials;
        this.protectsAll = protectsAll;
        if (credentials.enabled()) {
            LibCryptoProvider.install();
        }
    }

    /**
     * Opens a stream for a purpose that needs no ticket.
     *
     * @throws StreamRefused if the node refuses the connection, or is not the expected peer
     * @throws IOException if the node cannot be reached
     */
    public FrameStream open(String host, int port, Identity expectedPeer, int purpose) throws IOException {
        return open(host, port, Tickets.token("", expectedPeer), purpose);
    }

    /**
     * Opens a stream with the token of a ticket.
     *
     * @throws StreamRefused if the node refuses the ticket, or is not its issuer
     * @throws IOException if the node cannot be reached
     */
    public FrameStream open(String host, int port, String token, int purpose) throws IOException {
        return connect(host, port, token, purpose, 0);
    }

    /** Opens a new stream to a body. The host accepts only a higher connection number than before. */
    public FrameStream reattach(String host, int port, String token, long connectionNumber) throws IOException {
        return connect(host, port, token, Frames.PURPOSE_REATTACH, connectionNumber);
    }

    /** Returns whether this end lets a stream continue without encryption after it is open. Both ends must agree. */
    boolean mayEndTls(FrameStream stream, int purpose) {
        return !protectsAll
                && (purpose == Frames.PURPOSE_PAGES
                        || purpose == Frames.PURPOSE_PRECOPY
                        || purpose == Frames.PURPOSE_MAIL)
                && stream.peer()
                        .filter(peer -> peer.site().equals(credentials.self().site()))
                        .isPresent();
    }

    private FrameStream connect(String host, int port, String token, int purpose, long connectionNumber)
            throws IOException {
        String number = Tickets.numberOf(token);
        StreamSocket socket = StreamSocket.connect(InetAddress.getByName(host), port, CONNECT_TIMEOUT_MILLIS);
        FrameStream stream = new FrameStream(socket);
        String node = "node at " + host + ":" + port;
        try {
            socket.timeout(StreamServer.OPEN_TIMEOUT_MILLIS);
            if (credentials.enabled()) {
                Identity peer = stream.startTls(credentials, true);
                socket.cutWhenForbidden(credentials.watches(), peer);
                if (!Tickets.token(number, peer).equals(token)) {
                    throw new StreamRefused(node + " is " + peer + ", which is not the expected node");
                }
            }
            boolean mayEndTls = mayEndTls(stream, purpose);
            stream.send(Frames.OPEN, connectionNumber, Wire.open(number, purpose, mayEndTls));
            stream.receive();
            if (stream.type() != Frames.OPENED) {
                throw new StreamRefused(node + " refused the connection: "
                        + (stream.type() == Frames.REFUSED ? Wire.text(stream.payload()) : "frame " + stream.type()));
            }
            if (mayEndTls && stream.reader().bool()) {
                socket.endTls();
            }
            socket.timeout(0);
            return stream;
        } catch (SSLException e) {
            stream.close();
            StreamRefused refused = new StreamRefused("TLS with the " + node + " failed: " + e.getMessage());
            refused.initCause(e);
            throw refused;
        } catch (IOException | RuntimeException e) {
            stream.close();
            throw e;
        }
    }
}
