package org.fulcrum.runtime.cluster.group;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listening socket of a channel. With TLS, passes only connections with an accepted certificate to JGroups. */
final class GroupPort extends ServerSocket {
    private static final Logger LOG = LoggerFactory.getLogger(GroupPort.class);

    /** Max number of handshakes in progress. */
    private static final int MAX_HANDSHAKES = 128;

    private static final Duration ERROR_PAUSE = Duration.ofSeconds(1);

    private final Supplier<GroupSocket> newSocket;
    private final Queue<GroupSocket> handshakes = new ConcurrentLinkedQueue<>();

    /** An empty element means that this port is closed. */
    private final BlockingQueue<Optional<GroupSocket>> ready = new LinkedBlockingQueue<>();

    GroupPort(Supplier<GroupSocket> newSocket) throws IOException {
        this.newSocket = newSocket;
    }

    @Override
    public void bind(SocketAddress address, int backlog) throws IOException {
        super.bind(address, backlog);
        Thread.ofPlatform().daemon().name("group port").start(this::acceptAll);
    }

    private void acceptAll() {
        while (!isClosed()) {
            GroupSocket socket = newSocket.get();
            try {
                implAccept(socket);
                makeRoom();
                handshakes.add(socket);
                socket.accepted(() -> {
                    ready.add(Optional.of(socket));
                    handshakes.remove(socket);
                });
            } catch (IOException failed) {
                socket.abort();
                if (!isClosed() && !socket.isConnected()) {
                    LOG.warn(
                            LogEvent.NETWORK_ERROR,
                            "group port: cannot accept a connection, retrying in 1 s: {}",
                            failed.getMessage());
                    LockSupport.parkNanos(ERROR_PAUSE.toNanos());
                }
            }
        }
        handshakes.forEach(GroupSocket::abort);
        ready.forEach(socket -> socket.ifPresent(GroupSocket::abort));
        ready.add(Optional.empty());
    }

    /** At the limit, ends the oldest handshake of the address with the most. So idle strangers lock out no member. */
    private void makeRoom() {
        handshakes.removeIf(Socket::isClosed);
        if (handshakes.size() >= MAX_HANDSHAKES) {
            handshakes.stream().collect(Collectors.groupingBy(Socket::getInetAddress)).values().stream()
                    .max(Comparator.comparingInt(List::size))
                    .ifPresent(sockets -> sockets.getFirst().abort());
        }
    }

    @Override
    public Socket accept() throws IOException {
        try {
            return ready.take().orElseThrow(() -> new SocketException("Socket closed"));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new SocketException("interrupted", stopped);
        }
    }
}
