package org.fulcrum.runtime.platform;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BinaryOperator;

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

    /**
     * Returns the sum of this usage and the usage of the same process on other nodes. The result contains only the
     * threads of this usage.
     */
    public ProcessUsage plus(ProcessUsage other) {
        return combine(other, ResourceUsage::plus, peaks.max(other.peaks));
    }

    /** Returns the difference to {@code counted}. A value is negative if the counted value is higher. */
    public ProcessUsage since(ProcessUsage counted) {
        return combine(counted, ResourceUsage::since, peaks);
    }

    /** Returns the part of this usage that {@code counted} does not contain. */
    public ProcessUsage missingIn(ProcessUsage counted) {
        return combine(counted, (own, other) -> own.since(other).withoutNegatives(), peaks);
    }

    private ProcessUsage combine(ProcessUsage other, BinaryOperator<ResourceUsage> operator, MemoryPeaks newPeaks) {
        Map<Integer, ResourceUsage> results = new HashMap<>();
        threads.forEach((tid, usage) -> results.put(tid, operator.apply(usage, other.thread(tid))));
        return new ProcessUsage(operator.apply(total, other.total), results, newPeaks);
    }
}
