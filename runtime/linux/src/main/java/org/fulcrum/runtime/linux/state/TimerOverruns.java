package org.fulcrum.runtime.linux.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessImage;

/**
 * Counts how often the timers of a body have expired while their last signal was pending. The home node sends one
 * signal per expiration. But a queue contains at most one signal per timer, which carries the number of further
 * expirations (timer_getoverrun(2)). Confined to the tracer thread, except {@link #hasReceived}.
 */
public final class TimerOverruns {
    private final TracedProcess process;
    private final Map<Integer, Counts> timers = new ConcurrentHashMap<>();

    public TimerOverruns(TracedProcess process) {
        this.process = process;
    }

    /**
     * Overrun counts in the signals of one timer.
     *
     * @param queued count in the last signal
     * @param previous count in the signal before it, which the program has received
     */
    private record Counts(int queued, int previous) {}

    private static final Counts NONE = new Counts(0, 0);

    /**
     * Merges the signals for one queue, so that at most one remains per timer. A queue accepts a standard signal only
     * once.
     */
    public static List<byte[]> mergeByTimer(List<byte[]> infos) {
        List<byte[]> merged = new ArrayList<>();
        Map<Integer, Integer> indexes = new HashMap<>();
        for (byte[] info : infos) {
            int timer = SignalInfo.timerId(info);
            Integer index = timer < 0 ? null : indexes.putIfAbsent(timer, merged.size());
            if (index == null) {
                merged.add(info);
            } else {
                merged.set(index, SignalInfo.mergeOverruns(merged.get(index), info));
            }
        }
        return merged;
    }

    /** Records the timer signals that came with the image of the process and are pending. */
    public void recordPending(ProcessImage image) {
        mergeByTimer(image.allPending().toList()).stream()
                .filter(info -> SignalInfo.timerId(info) >= 0)
                .forEach(info -> timers.put(SignalInfo.timerId(info), new Counts(SignalInfo.overrun(info), 0)));
    }

    /**
     * Returns the signal to queue for a signal that has arrived. If an earlier signal of the same timer is pending, it
     * is removed from the queue and merged into the returned signal.
     */
    public byte[] mergeWithPending(byte[] info) {
        int timer = SignalInfo.timerId(info);
        if (timer < 0) {
            return info;
        }
        Counts counts = timers.getOrDefault(timer, NONE);
        int signal = SignalInfo.signal(info);
        Optional<byte[]> pending = pendingSignal(timer, signal);
        if (pending.isPresent()
                && SignalRemoval.removeSignal(process, process.courier(), Signals.bit(signal)) == signal) {
            byte[] merged = SignalInfo.mergeOverruns(pending.get(), info);
            timers.put(timer, new Counts(SignalInfo.overrun(merged), counts.previous()));
            return merged;
        }
        timers.put(timer, new Counts(SignalInfo.overrun(info), counts.queued()));
        return info;
    }

    /** Returns whether a signal of a timer has arrived on this node. May be called from any thread. */
    public boolean hasReceived(int timer) {
        return timers.containsKey(timer);
    }

    /** Returns the overrun count in the last signal that the program has received from a known timer. */
    public int lastOverrun(int timer) {
        Counts counts = timers.getOrDefault(timer, NONE);
        boolean waits = pending().stream().anyMatch(info -> SignalInfo.timerId(info) == timer);
        return waits ? counts.previous() : counts.queued();
    }

    /** Returns the pending signal of a timer, if it is the next signal with its number in the queue. */
    private Optional<byte[]> pendingSignal(int timer, int signal) {
        return pending().stream()
                .filter(info -> SignalInfo.signal(info) == signal)
                .findFirst()
                .filter(info -> SignalInfo.timerId(info) == timer);
    }

    private List<byte[]> pending() {
        return process.ptrace().pendingSignals(process.hostTid(process.courier()), true);
    }
}
