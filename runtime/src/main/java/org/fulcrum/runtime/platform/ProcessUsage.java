package org.fulcrum.runtime.platform;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Resources that a process has used so far.
 *
 * @param total usage of all threads, including ended threads
 * @param threads usage of each thread that has not ended, by its thread id at home
 * @param peaks max memory of the current program
 */
public record ProcessUsage(ResourceUsage total, Map<Integer, ResourceUsage> threads, MemoryPeaks peaks) {
    /** No usage. */
    public static final ProcessUsage NONE = new ProcessUsage(ResourceUsage.NONE, Map.of());

    /** Copies the map. */
    public ProcessUsage {
        threads = Map.copyOf(threads);
    }

    /** Creates a usage whose memory peaks are unknown. */
    public ProcessUsage(ResourceUsage total, Map<Integer, ResourceUsage> threads) {
        this(total, threads, MemoryPeaks.NONE);
    }

    /** Returns a copy with other memory peaks. */
    public ProcessUsage withPeaks(MemoryPeaks others) {
        return new ProcessUsage(total, threads, others);
    }

    /** Returns the usage of a thread. */
    public ResourceUsage thread(int tid) {
        return threads.getOrDefault(tid, ResourceUsage.NONE);
    }

    /** Returns whether the process or one of its threads has used processor time. */
    public boolean hasProcessorTime() {
        return Stream.concat(Stream.of(total), threads.values().stream())
                .anyMatch(u -> u.clockNanos() > 0 || u.userMicros() > 0 || u.systemMicros() > 0);
    }

    /**
     * Returns the sum of this usage and the usage of the same process on other nodes. The result contains only the
     * threads of this usage.
     */
    public ProcessUsage plus(ProcessUsage other) {
        Map<Integer, ResourceUsage> sums = new HashMap<>();
        threads.forEach((tid, usage) -> sums.put(tid, usage.plus(other.thread(tid))));
        return new ProcessUsage(total.plus(other.total), sums, peaks.max(other.peaks));
    }

    /** Returns the part of this usage that {@code counted} does not contain. */
    public ProcessUsage missingIn(ProcessUsage counted) {
        Map<Integer, ResourceUsage> missing = new HashMap<>();
        threads.forEach((tid, usage) ->
                missing.put(tid, usage.since(counted.thread(tid)).withoutNegatives()));
        return new ProcessUsage(total.since(counted.total).withoutNegatives(), missing, peaks);
    }
}
