package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.util.Map;

/** Descriptors from which a process reads signals (signalfd(2)), as shown in /proc/PID/fdinfo. */
public final class SignalDescriptors {
    private static final String MASK = "sigmask:";

    private SignalDescriptors() {}

    /** Returns the signal mask of each signalfd of a process, by descriptor number. Empty if the process has ended. */
    public static Map<Integer, Long> of(int pid) {
        try {
            return DescriptorTable.read(pid).signalMasks();
        } catch (IOException gone) {
            return Map.of();
        }
    }

    /** Returns all signals that the signalfds of a process read. */
    public static long signalfdMask(int pid) {
        return union(of(pid));
    }

    /** Returns all signals that occur in the given masks. */
    public static long union(Map<Integer, Long> masks) {
        return masks.values().stream().reduce(0L, (a, b) -> a | b);
    }

    /**
     * Returns the signals for which the deputy's listener thread waits. Signals that a signalfd reads stay in the
     * queue. The set always contains SIGKILL, so it is never empty: an empty set would mark the thread as a mirror.
     */
    public static long listenerMask(long signalfdMask) {
        return ~Signals.bit(Signals.CANCEL) & ~signalfdMask | Signals.bit(SIGKILL);
    }

    /** Returns the signal mask in the text of an fdinfo file. 0 if there is none. */
    static long mask(String text) {
        return text.lines()
                .filter(l -> l.startsWith(MASK))
                .mapToLong(
                        l -> Long.parseUnsignedLong(l.substring(MASK.length()).strip(), 16))
                .findFirst()
                .orElse(0);
    }
}
