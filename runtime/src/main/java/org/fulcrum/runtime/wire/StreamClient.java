package org.fulcrum.runtime.wire;

import java.io.IOException;
import java.net.InetAddress;
import javax.net.ssl.SSLException;
import org.fulcrum.runtime.linux.FrameStream;
import org.fulcrum.runtime.linux.StreamSocket;
import org.fulcrum.runtime.linux.crypto.LibCryptoProvider;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.wire.StreamServer.Refused;

/** Connects to the stream ports of nodes. Thread-safe. */
public final class StreamClient {
    private static final long CONNECT_TIMEOUT_MILLIS = 5_000;

    private final Credentials credentials;

    /** Creates a client that identifies itself with these credentials. */
    public StreamClient(Credentials credentials) {
        this.credentials = credentials;
        if (credentials.enabled()) {
            LibCryptoProvider.install();
        }
    }

    /**
     * Opens a stream for a purpose that needs no ticket.
     *
     * @throws Refused if the node refuses the connection, or is not the expected peer
     * @throws IOException if the node cannot be reached
     */
    public FrameStream open(String host, int port, Identity expectedPeer, int purpose) throws IOException {
        StreamSocket socket = StreamSocket.connect(InetAddress.getByName(host), port, CONNECT_TIMEOUT_MILLIS);
        FrameStream stream = new FrameStream(socket);
        String node = "node at " + host + ":" + port;
        try {
            socket.timeout(StreamServer.OPEN_TIMEOUT_MILLIS);
            if (credentials.enabled()) {
                Identity peer = stream.startTls(credentials, true);
                if (!peer.equals(expectedPeer)) {
                    throw new Refused(node + " is " + peer + ", not " + expectedPeer);
                }
            }
            stream.send(Frames.OPEN, 0, Wire.open("", purpose));
            stream.receive();
            if (stream.type() != Frames.OPENED) {
                throw new Refused(node + " refused the connection: "
                        + (stream.type() == Frames.REFUSED ? Wire.text(stream.payload()) : "frame " + stream.type()));
            }
            socket.timeout(0);
            return stream;
        } catch (SSLException e) {
            stream.close();
            throw new Refused("TLS with the " + node + " failed: " + e.getMessage());
        } catch (IOException | RuntimeException e) {
            stream.close();
            throw e;
        }
    }
}
