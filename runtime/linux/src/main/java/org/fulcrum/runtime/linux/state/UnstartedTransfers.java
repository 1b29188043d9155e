package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.FileControl.F_GETFL;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.PollEvents.POLLIN;
import static org.fulcrum.runtime.abi.PollEvents.POLLOUT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadImage;

/**
 * Handles reads and writes that a program requested on a host, but that had not begun when the program came home. The
 * kernel would begin such a call only after the handler of a pending signal. A program that expects the signal to
 * interrupt its call would then wait forever. So a call that would have to wait is marked as begun, and the signal
 * interrupts the call. Confined to the tracer thread.
 */
public final class UnstartedTransfers {
    private static final int POLLFD_BYTES = 8;

    private final TracedProcess process;

    public UnstartedTransfers(TracedProcess process) {
        this.process = process;
    }

    /**
     * Returns a copy of the image. In this copy, each read or write that would have to wait is marked as begun. The
     * process must already have its memory and descriptors.
     */
    public ProcessImage withBegunTransfers(ProcessImage image) {
        return image.mapThreads(this::markBegun);
    }

    private ThreadImage markBegun(ThreadImage t) {
        Registers r = t.registers();
        int events = events(r);
        if (!t.inCall() || r.rax() != -Errno.ERESTARTNOINTR || events == 0 || !wouldWait((int) r.argument(0), events)) {
            return t;
        }
        Registers begun = r.copy();
        begun.rax(-Errno.ERESTARTSYS);
        return t.withRegisters(begun);
    }

    /**
     * Returns the events of poll(2) that a read or write waits for. The first argument of the call is the descriptor.
     * Returns 0 for a read or write that never waits, and for all other calls.
     */
    static int events(Registers r) {
        return switch ((int) r.origRax()) {
            case Nr.READ, Nr.READV, Nr.ACCEPT, Nr.ACCEPT4 -> POLLIN;
            case Nr.WRITE, Nr.WRITEV -> POLLOUT;
            case Nr.RECVFROM, Nr.RECVMMSG -> unlessNonBlocking(r.argument(3), POLLIN);
            case Nr.RECVMSG -> unlessNonBlocking(r.argument(2), POLLIN);
            case Nr.SENDTO, Nr.SENDMMSG -> unlessNonBlocking(r.argument(3), POLLOUT);
            case Nr.SENDMSG -> unlessNonBlocking(r.argument(2), POLLOUT);
            default -> 0;
        };
    }

    private static int unlessNonBlocking(long flags, int events) {
        return (flags & MSG_DONTWAIT) == 0 ? events : 0;
    }

    private boolean wouldWait(int fd, int events) {
        Injection.Payload payload = process.injection().new Payload();
        long at = payload.add(ByteBuffer.allocate(POLLFD_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(fd)
                .putShort((short) events)
                .array());
        payload.write();
        long flags = process.call(process.leader(), Nr.FCNTL, fd, F_GETFL);
        return flags >= 0 && (flags & O_NONBLOCK) == 0 && process.call(process.leader(), Nr.POLL, at, 1, 0) == 0;
    }
}
