package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGPIPE;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGXFSZ;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ThreadImage;

/** Removes pending signals from the queues of stopped threads. Confined to the tracer thread. */
public final class SignalRemoval {
    private SignalRemoval() {}

    /**
     * Removes pending signals from a thread's own queue, because they travel with the image. The capture has only read
     * them. A signal that is in the image but not in the queue is skipped: it was caught, or a runtime that died has
     * removed it. Each removal takes a signal of this thread, because the kernel takes the thread's own signals before
     * those of the process (kernel/signal.c, dequeue_signal).
     */
    public static void removeTravellingSignals(TracedProcess process, ThreadImage thread) {
        List<byte[]> pending = process.ptrace().pendingSignals(process.hostTid(thread.tid()), false);
        for (byte[] travelling : thread.pending()) {
            Optional<byte[]> match = pending.stream()
                    .filter(info -> Arrays.equals(info, travelling))
                    .findFirst();
            if (match.isPresent()) {
                pending.remove(match.get());
                removeSignal(process, thread.tid(), Signals.bit(SignalInfo.signal(travelling)));
            }
        }
    }

    /**
     * Removes signals from a thread's queue that must not reach the program. These are cancel signals that arrived too
     * late, and SIGPIPE or SIGXFSZ from calls that the mirror made for the body. The body has already received its own
     * SIGPIPE or SIGXFSZ.
     */
    public static void removeRuntimeSignals(TracedProcess process, int tid) {
        long[] masks = ProcFs.statusMasks(process.hostTid(tid), "SigPnd", "ShdPnd");
        long pending = masks[0];
        for (int signal : new int[] {SIGPIPE, SIGXFSZ}) {
            if ((pending & Signals.bit(signal)) != 0) {
                removeSignal(process, tid, Signals.bit(signal));
            }
        }
        boolean isCancelled = ((pending | masks[1]) & Signals.bit(Signals.CANCEL)) != 0;
        while (isCancelled && removeSignal(process, tid, Signals.bit(Signals.CANCEL)) > 0) {
            // repeat until no cancel signal is pending
        }
    }

    /**
     * Removes one signal of a set from a thread's queue. Returns the signal's number, or a negative errno if none is
     * pending.
     */
    static long removeSignal(TracedProcess process, int tid, long signals) {
        Injection.Payload payload = process.injection().new Payload();
        long set = payload.add(ByteBuffer.allocate(8)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(signals)
                .array());
        long zeroTimeout = payload.reserve(16);
        payload.write();
        return process.call(tid, Nr.RT_SIGTIMEDWAIT, set, 0, zeroTimeout, 8);
    }
}
