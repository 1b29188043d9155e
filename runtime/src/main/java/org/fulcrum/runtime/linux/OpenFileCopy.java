package org.fulcrum.runtime.linux;

import org.fulcrum.runtime.abi.Nr;

/**
 * A copy of a descriptor of another process. Reports the settings that decide how long calls on the descriptor wait. A
 * setting is 0 or false if the file does not have it, or if the descriptor cannot be copied. Belongs to one thread.
 */
final class OpenFileCopy implements AutoCloseable {
    private static final int F_GETFL = 3;
    private static final int O_NONBLOCK = 0x800;
    private static final int SO_TYPE = 3;
    private static final int SO_ERROR = 4;
    private static final int SO_RCVLOWAT = 18;
    private static final long TCGETS = 0x5401;
    private static final long TIOCGPTN = 0x8004_5430L;
    private static final int ICANON = 2;

    /** Offset of c_lflag in struct termios. */
    private static final int LOCAL_MODES_OFFSET = 12;

    /** Offset of c_cc[VTIME] in struct termios. The next byte is c_cc[VMIN]. */
    private static final int VTIME_OFFSET = 22;

    private static final int VALUE_BYTES = 64;
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long MICRO_NANOS = 1000;

    private final int fd;
    private final NativeMemory value = new NativeMemory(VALUE_BYTES + Integer.BYTES);

    private OpenFileCopy(int fd) {
        this.fd = fd;
    }

    /** Copies the descriptor {@code fd} of a process. */
    static OpenFileCopy of(int pid, int fd) {
        long pidfd = Kernel.call(Nr.PIDFD_OPEN, pid, 0);
        if (pidfd < 0) {
            return new OpenFileCopy(-1);
        }
        int copy = Descriptors.copyFromProcess((int) pidfd, fd);
        Descriptors.close((int) pidfd);
        return new OpenFileCopy(copy);
    }

    boolean isNonBlocking() {
        long flags = Kernel.call(Nr.FCNTL, fd, F_GETFL);
        return flags >= 0 && (flags & O_NONBLOCK) != 0;
    }

    boolean isStreamSocket() {
        return readOption(SO_TYPE) && value.getInt(0) == SocketCalls.SOCK_STREAM;
    }

    /** Returns the min number of bytes that a receive waits for (socket(7), SO_RCVLOWAT). */
    int lowWaterMark() {
        return readOption(SO_RCVLOWAT) ? value.getInt(0) : 0;
    }

    /** Returns the value of SO_RCVTIMEO or SO_SNDTIMEO, in nanoseconds. */
    long timeoutNanos(int option) {
        return readOption(option) ? value.getLong(0) * SECOND_NANOS + value.getLong(Long.BYTES) * MICRO_NANOS : 0;
    }

    /** Removes the error that a socket would report to the next call. */
    void clearError() {
        readOption(SO_ERROR);
    }

    /** Returns the min number of bytes that a read of a terminal waits for without a timeout (termios(3), VMIN). */
    int terminalMinBytes() {
        // The master of a pseudoterminal reports the settings of the other end, which do not apply to its own reads.
        if (Kernel.call(Nr.IOCTL, fd, TCGETS, value.address()) < 0
                || Kernel.call(Nr.IOCTL, fd, TIOCGPTN, value.at(VALUE_BYTES)) == 0) {
            return 0;
        }
        int timeAndMin = value.getShort(VTIME_OFFSET);
        boolean waitsForMin = (value.getInt(LOCAL_MODES_OFFSET) & ICANON) == 0 && (timeAndMin & 0xff) == 0;
        return waitsForMin ? timeAndMin >> Byte.SIZE & 0xff : 0;
    }

    private boolean readOption(int option) {
        value.putInt(VALUE_BYTES, VALUE_BYTES);
        return Kernel.call(Nr.GETSOCKOPT, fd, SocketCalls.SOL_SOCKET, option, value.address(), value.at(VALUE_BYTES), 0)
                == 0;
    }

    @Override
    public void close() {
        if (fd >= 0) {
            Descriptors.close(fd);
        }
    }
}
