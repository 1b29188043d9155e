package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVTIMEO;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDTIMEO;

import java.util.function.Supplier;
import org.fulcrum.runtime.abi.Nr;

/**
 * Reads the timeouts that limit how long calls wait for a socket (socket(7), SO_RCVTIMEO and SO_SNDTIMEO). Thread-safe.
 */
public final class SocketTimeouts {
    /** Direction in which a call waits for the socket in its first argument. */
    enum Direction {
        /** The call receives data or accepts a connection. */
        IN(1, SO_RCVTIMEO),
        /** The call sends data. */
        OUT(4, SO_SNDTIMEO),
        /** The call neither receives nor sends. */
        NONE(0, 0);

        private final int event;
        private final int option;

        Direction(int event, int option) {
            this.event = event;
            this.option = option;
        }

        /** Returns the event of poll(2) that a socket reports when the call no longer has to wait. */
        int event() {
            return event;
        }

        static Direction of(long nr) {
            return switch ((int) nr) {
                case Nr.READ, Nr.READV, Nr.RECVFROM, Nr.RECVMSG, Nr.RECVMMSG, Nr.ACCEPT, Nr.ACCEPT4 -> IN;
                case Nr.PREADV2, Nr.SPLICE -> IN;
                case Nr.WRITE, Nr.WRITEV, Nr.SENDTO, Nr.SENDMSG, Nr.SENDMMSG, Nr.PWRITEV2, Nr.SENDFILE -> OUT;
                default -> NONE;
            };
        }
    }

    private SocketTimeouts() {}

    /**
     * Returns the socket timeout that limits a call, in nanoseconds. 0 if there is none.
     *
     * @param pid stopped process that makes the call
     * @param nr number of the call
     * @param fd first argument of the call
     */
    public static long nanos(int pid, long nr, long fd) {
        return read(nr, () -> OpenFileCopy.ofStoppedProcess(pid, (int) fd));
    }

    /** Does the same as {@link #nanos} for a call that a mirror has executed. */
    public static long nanosOfMirrorCall(DescriptorOwner deputy, long nr, long fd) {
        return read(nr, () -> OpenFileCopy.ofDeputy(deputy, (int) fd));
    }

    private static long read(long nr, Supplier<OpenFileCopy> copySocket) {
        Direction direction = Direction.of(nr);
        if (direction == Direction.NONE) {
            return 0;
        }
        try (OpenFileCopy socket = copySocket.get()) {
            return socket.timeoutNanos(direction.option);
        }
    }
}
