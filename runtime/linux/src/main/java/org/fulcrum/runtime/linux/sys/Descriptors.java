package org.fulcrum.runtime.linux.sys;

import static org.fulcrum.runtime.abi.FileControl.F_GETFL;
import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.SocketFlags.SCM_RIGHTS;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDBUF;

import java.lang.ref.Reference;
import org.fulcrum.runtime.abi.Nr;

/** Operations on descriptors of this runtime and of other processes (pidfd_getfd(2), unix(7)). Thread-safe. */
public final class Descriptors {
    /**
     * Size of a message that carries one descriptor, in bytes. The message consists of msghdr, iovec, one data byte and
     * a control block.
     */
    static final int MESSAGE_BYTES = 128;

    /** Offset of the descriptor in such a message. */
    public static final int MESSAGE_DESCRIPTOR = 112;

    private static final int IOVEC = 64;
    private static final int BYTE = 80;
    private static final int CONTROL = 96;
    private static final int CONTROL_BYTES = 24;
    private static final int CMSG_LENGTH = 20;

    private Descriptors() {}

    /** Closes a descriptor of this runtime. */
    public static void close(int fd) {
        Kernel.call(Nr.CLOSE, fd);
    }

    /** Opens a file for reading. Returns the descriptor, or a negative errno. */
    public static int openForReading(String path) {
        return open(path, O_RDONLY, 0);
    }

    /** Like open(2), with O_CLOEXEC. Returns the descriptor, or a negative errno. */
    public static int open(String path, int flags, int mode) {
        NativeMemory name = NativeMemory.ofString(path);
        try {
            return (int) Kernel.call(Nr.OPENAT, AT_FDCWD, name.address(), flags | O_CLOEXEC, mode);
        } finally {
            Reference.reachabilityFence(name);
        }
    }

    /** Opens a pidfd, which becomes readable when the process ends. */
    public static int pidfd(int pid) {
        return (int) Kernel.check(Kernel.call(Nr.PIDFD_OPEN, pid, 0), "pidfd_open of process " + pid);
    }

    /** Copies a descriptor of another process into this runtime. Returns the copy, or a negative errno on failure. */
    public static int copyFromProcess(int pidfd, int fd) {
        return (int) Kernel.call(Nr.PIDFD_GETFD, pidfd, fd, 0);
    }

    /** Sets a socket's send buffer to the smallest size that the kernel allows (socket(7), SO_SNDBUF). */
    public static void minimizeSendBuffer(int fd) {
        Kernel.check(setOption(fd, SOL_SOCKET, SO_SNDBUF, 1), "reducing the send buffer of a socket");
    }

    /** Returns whether an open file has a status flag such as O_NONBLOCK (fcntl(2)). False if it is not open. */
    public static boolean hasStatusFlag(int fd, int flag) {
        long flags = Kernel.call(Nr.FCNTL, fd, F_GETFL);
        return flags >= 0 && (flags & flag) != 0;
    }

    /** Returns an integer option of the level SOL_SOCKET (socket(7)), or -1 if the file is not a socket. */
    public static int option(int fd, int name) {
        NativeMemory m = new NativeMemory(2 * Integer.BYTES);
        m.putInt(Integer.BYTES, Integer.BYTES);
        long result = Kernel.call(Nr.GETSOCKOPT, fd, SOL_SOCKET, name, m.address(), m.at(Integer.BYTES), 0);
        return Kernel.failed(result) ? -1 : m.getInt(0);
    }

    /** Sets a socket option that is an integer (setsockopt(2)). Returns 0 or a negative errno. */
    public static long setOption(int fd, int level, int option, int value) {
        NativeMemory m = new NativeMemory(Integer.BYTES);
        m.putInt(0, value);
        return Kernel.call(Nr.SETSOCKOPT, fd, level, option, m.address(), Integer.BYTES, 0);
    }

    /**
     * Returns the bytes of a message with one descriptor, to be stored at {@code address}. sendmsg(2) can send the
     * message, and recvmsg(2) can fill it.
     */
    public static byte[] message(long address, int fd) {
        java.nio.ByteBuffer m = java.nio.ByteBuffer.allocate(MESSAGE_BYTES).order(java.nio.ByteOrder.LITTLE_ENDIAN);
        m.putLong(16, address + IOVEC);
        m.putLong(24, 1);
        m.putLong(32, address + CONTROL);
        m.putLong(40, CONTROL_BYTES);
        m.putLong(IOVEC, address + BYTE);
        m.putLong(IOVEC + 8, 1);
        m.putLong(CONTROL, CMSG_LENGTH);
        m.putInt(CONTROL + 8, SOL_SOCKET);
        m.putInt(CONTROL + 12, SCM_RIGHTS);
        m.putInt(MESSAGE_DESCRIPTOR, fd);
        return m.array();
    }

    /** Sends a descriptor over a Unix socket of this runtime. */
    public static void send(int socket, int fd) {
        NativeMemory m = new NativeMemory(MESSAGE_BYTES);
        m.put(0, message(m.address(), fd), 0, MESSAGE_BYTES);
        Kernel.check(Kernel.call(Nr.SENDMSG, socket, m.address(), 0), "sending a descriptor");
    }
}
