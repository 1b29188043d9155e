package org.fulcrum.runtime.member.socket;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.fulcrum.runtime.linux.net.LocalConnection;
import org.fulcrum.runtime.linux.net.LocalSocket;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server side of a node's local socket. */
public final class LocalServer implements AutoCloseable {
    /** Max number of connections of one user. Further callers get an error and are disconnected. */
    public static final int MAX_USER_CONNECTIONS = 64;

    /** Max number of root's connections. Other users cannot use them up. */
    public static final int MAX_ROOT_CONNECTIONS = 128;

    /** Max number of connections of all users except root. */
    private static final int MAX_SHARED_CONNECTIONS = 256;

    /** Timeout for each read from a caller and each write to a caller, milliseconds. */
    public static final int TIMEOUT_MILLIS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(LocalServer.class);
    private static final long STACK_BYTES = 256 * 1024;

    private final LocalSocket socket;
    private final VerbHandler handler;

    /** The user id of each open connection. */
    private final List<Integer> connectedUids = new ArrayList<>();

    private volatile boolean closed;

    private LocalServer(LocalSocket socket, VerbHandler handler) {
        this.socket = socket;
        this.handler = handler;
    }

    /**
     * Opens the socket and starts to answer requests.
     *
     * @throws IOException if the socket cannot be opened at this path
     */
    public static LocalServer open(Path path, VerbHandler handler) throws IOException {
        LocalServer server = new LocalServer(LocalSocket.listen(path), handler);
        Thread.ofPlatform().daemon().name("local-socket").start(server::acceptAll);
        return server;
    }

    private void acceptAll() {
        while (!closed) {
            try {
                accept(socket.accept(TIMEOUT_MILLIS));
            } catch (IOException | RuntimeException failed) {
                if (!closed) {
                    LOG.warn(
                            LogEvent.NETWORK_ERROR,
                            "cannot accept a local caller, trying again in 100 ms: {}",
                            failed.getMessage());
                    pause();
                }
            }
        }
    }

    /** Waits 100 ms after a failed accept. Without this pause, a lasting error would keep a processor busy. */
    private static void pause() {
        try {
            Thread.sleep(100);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private void accept(LocalConnection connection) {
        Session session = new Session(connection, handler);
        int uid = connection.peer().uid();
        if (!admit(uid)) {
            session.refuse("busy", "too many callers are already connected; try again in a second");
            return;
        }
        Thread.ofPlatform()
                .daemon()
                .name("caller-" + connection.peer().pid())
                .stackSize(STACK_BYTES)
                .start(() -> serve(session, uid));
    }

    private synchronized boolean admit(int uid) {
        int ofRoot = Collections.frequency(connectedUids, 0);
        boolean hasRoom = uid == 0
                ? ofRoot < MAX_ROOT_CONNECTIONS
                : Collections.frequency(connectedUids, uid) < MAX_USER_CONNECTIONS
                        && connectedUids.size() - ofRoot < MAX_SHARED_CONNECTIONS;
        return hasRoom && connectedUids.add(uid);
    }

    private synchronized void release(Integer uid) {
        connectedUids.remove(uid);
    }

    private void serve(Session session, int uid) {
        try {
            session.run();
        } finally {
            release(uid);
        }
    }

    @Override
    public void close() {
        closed = true;
        socket.close();
    }
}
