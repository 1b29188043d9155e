package org.fulcrum.runtime.linux.net;

import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_CLOEXEC;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_DGRAM;

import com.sun.jna.LastErrorException;
import java.nio.charset.StandardCharsets;

/** Sends datagrams to Unix sockets, which Java's channels cannot do. Thread-safe. */
public final class LocalDatagram {
    private LocalDatagram() {}

    /**
     * Sends a text, and returns whether the socket has taken it.
     *
     * @param socket a path, or an at sign and an abstract name (unix(7))
     */
    public static boolean send(String socket, String text) {
        byte[] address = SocketCalls.address(socket.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8));
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try {
            int fd = SocketCalls.socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
            try {
                SocketCalls.sendto(fd, bytes, bytes.length, MSG_NOSIGNAL, address, address.length);
                return true;
            } finally {
                SocketCalls.close(fd);
            }
        } catch (LastErrorException refused) {
            return false;
        }
    }
}
