package org.fulcrum.runtime.linux.net;

import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_PEERCRED;
import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVTIMEO;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDTIMEO;

import com.sun.jna.LastErrorException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.KernelException;

/**
 * The connection of one client to a {@link LocalSocket}: identifies the client and exchanges lines of text with it.
 * Only one thread may use a connection at a time.
 */
public final class LocalConnection implements AutoCloseable {
    /** Max length of a received line, in bytes without the line end. */
    public static final int MAX_LINE_BYTES = 64 * 1024;

    private final int fd;
    private final PeerCredentials peer;
    private byte[] buffer = new byte[1024];
    private int filled;
    private boolean closed;

    private LocalConnection(int fd, PeerCredentials peer) {
        this.fd = fd;
        this.peer = peer;
    }

    static LocalConnection of(int fd, int idleMillis) {
        long[] timeout = {idleMillis / 1000, idleMillis % 1000 * 1000L};
        SocketCalls.setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, timeout, 16);
        SocketCalls.setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, timeout, 16);
        int[] credentials = new int[3];
        SocketCalls.getsockopt(fd, SOL_SOCKET, SO_PEERCRED, credentials, new int[] {12});
        return new LocalConnection(fd, new PeerCredentials(credentials[0], credentials[1], credentials[2]));
    }

    /** Returns the client's credentials, as reported by the kernel. */
    public PeerCredentials peer() {
        return peer;
    }

    /**
     * Returns the next line; empty if the client has closed the connection.
     *
     * @throws IOException if the line is too long, the timeout expires, or the client is gone
     */
    public Optional<String> readLine() throws IOException {
        int searched = 0;
        while (true) {
            for (; searched < filled; searched++) {
                if (buffer[searched] == '\n') {
                    return Optional.of(removeLine(searched));
                }
            }
            if (filled >= MAX_LINE_BYTES) {
                throw new IOException("the caller sent a line of more than " + MAX_LINE_BYTES + " bytes");
            }
            if (!fill()) {
                return Optional.empty();
            }
        }
    }

    private String removeLine(int end) {
        String line = new String(buffer, 0, end, StandardCharsets.UTF_8);
        filled -= end + 1;
        System.arraycopy(buffer, end + 1, buffer, 0, filled);
        return line;
    }

    private boolean fill() throws IOException {
        if (filled == buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.min(2 * buffer.length, MAX_LINE_BYTES));
        }
        byte[] chunk = new byte[buffer.length - filled];
        long received = retry(() -> SocketCalls.recv(fd, chunk, chunk.length, 0));
        System.arraycopy(chunk, 0, buffer, filled, (int) received);
        filled += (int) received;
        return received > 0;
    }

    /** Writes a line and a line end. */
    public void writeLine(String line) throws IOException {
        byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
        for (int done = 0; done < bytes.length; ) {
            byte[] rest = done == 0 ? bytes : Arrays.copyOfRange(bytes, done, bytes.length);
            done += (int) retry(() -> SocketCalls.send(fd, rest, rest.length, MSG_NOSIGNAL));
        }
    }

    /**
     * Sends the client a copy of a descriptor of this runtime, together with one byte. Returns whether this succeeded.
     */
    public boolean sendDescriptor(int descriptor) {
        try {
            Descriptors.send(fd, descriptor);
            return true;
        } catch (KernelException gone) {
            return false;
        }
    }

    private interface Call {
        long run();
    }

    private static long retry(Call call) throws IOException {
        while (true) {
            try {
                return call.run();
            } catch (LastErrorException failed) {
                if (failed.getErrorCode() == Errno.EAGAIN) {
                    throw new IOException("the caller sent or read nothing before the timeout", failed);
                }
                if (failed.getErrorCode() != Errno.EINTR) {
                    throw new IOException("the connection to the caller failed: " + failed.getMessage(), failed);
                }
            }
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            SocketCalls.close(fd);
        }
    }
}
