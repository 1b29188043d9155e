package org.fulcrum.runtime.linux.net;

import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.SHUT_RDWR;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_CLOEXEC;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_STREAM;

import com.sun.jna.LastErrorException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.fulcrum.runtime.abi.Errno;

/**
 * A listening Unix stream socket that identifies its clients. The socket uses functions of the C library, because
 * Java's channels do not provide a client's pid ({@code SO_PEERCRED}, unix(7)). Only one thread may accept connections.
 * Any thread may call {@link #close}.
 */
public final class LocalSocket implements AutoCloseable {
    private static final int MAX_PATH_BYTES = 107;
    private static final int BACKLOG = 64;

    private final Path path;
    private final int fd;
    private volatile boolean closed;

    private LocalSocket(Path path, int fd) {
        this.path = path;
        this.fd = fd;
    }

    /**
     * Creates the socket file with mode 0666 and starts listening. Replaces a socket file of an earlier run, and
     * creates missing directories.
     *
     * @throws IOException if the path is longer than 107 bytes or not writable
     */
    public static LocalSocket listen(Path path) throws IOException {
        byte[] name = path.toString().getBytes(StandardCharsets.UTF_8);
        if (name.length > MAX_PATH_BYTES) {
            throw new IOException("cannot listen on " + path + ": the path is longer than " + MAX_PATH_BYTES + " bytes;"
                    + " set run.directory to a shorter path");
        }
        if (path.getParent() != null) {
            Files.createDirectories(path.getParent());
        }
        Files.deleteIfExists(path);
        int fd = SocketCalls.socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
        try {
            byte[] address = SocketCalls.address(name);
            SocketCalls.bind(fd, address, address.length);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw-rw-"));
            SocketCalls.listen(fd, BACKLOG);
            return new LocalSocket(path, fd);
        } catch (LastErrorException | IOException cannot) {
            SocketCalls.close(fd);
            throw new IOException("cannot listen on " + path + ": " + cannot.getMessage(), cannot);
        }
    }

    /**
     * Waits for the next client.
     *
     * @param idleMillis timeout of each read and write on the connection, in milliseconds
     * @throws IOException if the socket was closed
     */
    public LocalConnection accept(int idleMillis) throws IOException {
        while (!closed) {
            try {
                return LocalConnection.of(SocketCalls.accept4(fd, new byte[0], new int[1], SOCK_CLOEXEC), idleMillis);
            } catch (LastErrorException failed) {
                if (closed) {
                    break;
                }
                if (failed.getErrorCode() != Errno.EINTR) {
                    throw new IOException("cannot accept a connection on " + path + ": " + failed.getMessage(), failed);
                }
            }
        }
        throw new IOException("the socket " + path + " is closed");
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            SocketCalls.shutdown(fd, SHUT_RDWR);
            SocketCalls.close(fd);
            Files.deleteIfExists(path);
        } catch (LastErrorException | IOException alreadyGone) {
            // nothing left to release
        }
    }
}
