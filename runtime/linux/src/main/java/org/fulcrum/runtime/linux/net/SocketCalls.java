package org.fulcrum.runtime.linux.net;

import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import java.util.Arrays;

/**
 * Functions of the C library for Unix sockets. If a call fails, it throws {@link LastErrorException} with the errno.
 */
final class SocketCalls {

    static {
        Native.register(SocketCalls.class, "c");
    }

    private SocketCalls() {}

    /** Returns a {@code struct sockaddr_un} that ends with the name. */
    static byte[] address(byte[] name) {
        byte[] address = Arrays.copyOf(new byte[] {AF_UNIX, 0}, 2 + name.length);
        System.arraycopy(name, 0, address, 2, name.length);
        return address;
    }

    static native int socket(int domain, int type, int protocol) throws LastErrorException;

    static native int bind(int fd, byte[] address, int length) throws LastErrorException;

    static native int listen(int fd, int backlog) throws LastErrorException;

    static native int accept4(int fd, byte[] address, int[] length, int flags) throws LastErrorException;

    static native int getsockopt(int fd, int level, int name, int[] value, int[] length) throws LastErrorException;

    static native int setsockopt(int fd, int level, int name, long[] value, int length) throws LastErrorException;

    static native long recv(int fd, byte[] buffer, long length, int flags) throws LastErrorException;

    static native long send(int fd, byte[] buffer, long length, int flags) throws LastErrorException;

    static native long sendto(int fd, byte[] buffer, long length, int flags, byte[] address, int addressLength)
            throws LastErrorException;

    static native int shutdown(int fd, int how) throws LastErrorException;

    static native int close(int fd) throws LastErrorException;
}
