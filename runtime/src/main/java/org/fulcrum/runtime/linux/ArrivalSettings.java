package org.fulcrum.runtime.linux;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessSettings;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.ThreadScheduling;

/**
 * Remembers the settings with which a program has arrived on a host. The host may be unable to apply some of them, for
 * example an affinity to processors that it lacks. Unless the program changes them, they travel on to the next node.
 * Confined to the tracer thread.
 */
final class ArrivalSettings {
    private final TracedProcess process;
    private final ProcessSettings settings;
    private final Map<Integer, Affinity> affinities = new HashMap<>();
    private int deferredLocks;
    private boolean mayLock;

    /**
     * Processors of a thread at its arrival, as in {@link ThreadScheduling#processorMask}.
     *
     * @param wanted the mask in the image
     * @param applied the mask that the thread has got
     */
    private record Affinity(byte[] wanted, byte[] applied) {}

    /** Records the settings of a body whose threads have been restored. */
    ArrivalSettings(TracedProcess process, ProcessImage arrived) {
        this.process = process;
        settings = arrived.settings();
        for (ThreadImage t : arrived.threads()) {
            byte[] wanted = t.scheduling().processorMask();
            if (wanted.length > 0) {
                affinities.put(
                        t.tid(),
                        new Affinity(
                                wanted, Scheduling.of(process.hostTid(t.tid())).processorMask()));
            }
        }
    }

    /**
     * Applies the settings of the whole process, just before it runs.
     *
     * @param mayLock whether the body may lock as much memory as the program at home; if not, locking new mappings
     *     would make them fail
     */
    void apply(boolean mayLock) {
        this.mayLock = mayLock;
        deferredLocks = mayLock ? 0 : settings.futureLocks();
        new SettingsCalls(process).apply(process.courier(), mayLock ? settings : settings.withFutureLocks(0));
    }

    /** Returns whether the body may lock as much memory as the program at home. */
    boolean mayLock() {
        return mayLock;
    }

    /** Records that the program has ended the locking of new mappings. */
    void dropDeferredLocks() {
        deferredLocks = 0;
    }

    /** Returns a captured image with the settings that the next node must apply. */
    ProcessImage restoreIn(ProcessImage image) {
        return image.withSettings(
                        image.settings().withFutureLocks(image.settings().futureLocks() | deferredLocks))
                .mapThreads(this::withAffinity);
    }

    private ThreadImage withAffinity(ThreadImage t) {
        Affinity arrival = affinities.get(t.tid());
        ThreadScheduling now = t.scheduling();
        if (arrival == null) {
            return t;
        }
        byte[] mask = now.processorMask();
        if (Arrays.equals(mask, arrival.applied())) {
            mask = arrival.wanted();
        } else if (mask.length == 0) { // without a mask, the thread at home would keep its old restriction
            mask = Scheduling.allProcessors();
        }
        return t.withScheduling(new ThreadScheduling(now.attributes(), mask, now.timerSlackNanos()));
    }
}
