package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGSTOP;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.trace.TracedProcess;

/**
 * The signal mask of a call such as ppoll(2), which replaces the thread's mask during the call. A thread whose call was
 * interrupted resumes with its own mask. A signal that this mask admits must end the call only if the call's mask
 * admits it too.
 */
public final class CallMask {
    private static final long UNBLOCKABLE = Signals.bit(SIGKILL) | Signals.bit(SIGSTOP);

    private CallMask() {}

    /** Returns whether a call has an argument for its own signal mask. */
    public static boolean isGiven(int nr, long[] arguments) {
        return argument(nr, arguments) != 0;
    }

    /**
     * Returns whether the call of a stopped thread blocks a signal that the thread's own mask admits. Must run on the
     * tracer thread.
     */
    public static boolean blocksMore(TracedProcess process, int hostTid, Registers r) {
        int nr = (int) r.origRax();
        long address = argument(nr, r.arguments());
        try {
            if (nr == Nr.PSELECT6 && address != 0) {
                address = readLong(process, address); // a structure with the address and the size of the mask
            }
            return address != 0
                    && (readLong(process, address)
                                    & ~UNBLOCKABLE
                                    & ~process.ptrace().signalMask(hostTid))
                            != 0;
        } catch (KernelException unreadable) {
            return true;
        }
    }

    private static long argument(int nr, long[] arguments) {
        return switch (nr) {
            case Nr.RT_SIGSUSPEND -> arguments[0];
            case Nr.PPOLL -> arguments[3];
            case Nr.EPOLL_PWAIT, Nr.EPOLL_PWAIT2 -> arguments[4];
            case Nr.PSELECT6 -> arguments[5];
            default -> 0;
        };
    }

    private static long readLong(TracedProcess process, long address) {
        return ByteBuffer.wrap(process.memory().read(process.pid(), address, Long.BYTES))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getLong();
    }
}
