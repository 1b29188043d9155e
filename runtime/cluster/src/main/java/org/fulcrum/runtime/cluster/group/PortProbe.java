package org.fulcrum.runtime.cluster.group;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;

/** Tries a port of another node without joining its cluster. */
public final class PortProbe {
    /** Timeout for connecting. TCP repeats a lost first packet after 1 s. */
    public static final Duration CONNECT_TIMEOUT = Duration.ofMillis(2_500);

    private static final int HANDSHAKE_TIMEOUT_MILLIS = 15_000;

    private PortProbe() {}

    /** Returns why a port accepts no connection; empty if the port accepts one. Sends no data. */
    public static Optional<String> obstacle(Seed port, Duration timeout) {
        try (Socket socket = new Socket()) {
            connect(socket, port, timeout);
            return Optional.empty();
        } catch (IOException failed) {
            return Optional.of(String.valueOf(failed.getMessage()));
        }
    }

    /**
     * Returns the node that listens on a port; empty with {@code security=off}.
     *
     * @throws SSLException if the port is open, but the peer has no certificate that this node accepts
     * @throws IOException if the port cannot be reached
     */
    public static Optional<Identity> identify(Seed port, Credentials credentials) throws IOException {
        try (Socket socket = new Socket()) {
            connect(socket, port, CONNECT_TIMEOUT);
            if (!credentials.enabled()) {
                return Optional.empty();
            }
            socket.setSoTimeout(HANDSHAKE_TIMEOUT_MILLIS);
            SSLSocket tls = credentials.newSocket(socket, true);
            tls.startHandshake();
            return Optional.of(credentials.peer(tls.getSession()));
        } catch (SSLException refused) {
            if (refused.getCause() instanceof IOException) {
                throw new IOException(
                        "the peer ended the TLS handshake; a machine is overloaded, or the peer has security=off",
                        refused);
            }
            throw new SSLException(GroupSocket.cause(refused), refused);
        }
    }

    private static void connect(Socket socket, Seed port, Duration timeout) throws IOException {
        InetSocketAddress address = new InetSocketAddress(port.host(), port.port());
        if (address.isUnresolved()) {
            throw new UnknownHostException("the name is neither in DNS nor in /etc/hosts");
        }
        socket.connect(address, (int) timeout.toMillis());
    }
}
