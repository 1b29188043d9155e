package org.fulcrum.runtime.cluster.message;

import java.io.IOException;
import java.util.Optional;
import org.fulcrum.runtime.security.Identity;

/** A connection to a stream port that carries requests and their answers. One thread sends, and one receives. */
public interface RequestStream extends AutoCloseable {
    /** The stream port of a node, and the identity that its certificate must have. */
    record Endpoint(Identity node, String host, int port) {}

    /** Opens connections. */
    @FunctionalInterface
    interface Opener {
        /** Connects to a node and checks its certificate. */
        RequestStream open(Endpoint endpoint) throws IOException;
    }

    /** Returns the identity in the peer's certificate; empty with {@code security=off}. */
    Optional<Identity> peer();

    /** Returns the IP address of the peer. */
    String peerAddress() throws IOException;

    /** Sends one message. */
    void send(byte[] message) throws IOException;

    /** Waits for the next message. Fails when the connection has ended. */
    byte[] receive() throws IOException;

    /** Ends the connection, and wakes the threads that use it. */
    @Override
    void close();
}
