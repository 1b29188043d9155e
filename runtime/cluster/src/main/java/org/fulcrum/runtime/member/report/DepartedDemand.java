package org.fulcrum.runtime.member.report;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.linux.measure.RecentRate;
import org.fulcrum.runtime.platform.ProcessReading;

/**
 * Calculates the part of a node's demand that belongs to departed processes: managed processes that have ended or moved
 * away. A node's demand is a mean over the last 3.5 s ({@link RecentRate#WINDOW_NANOS}). Without a correction, a node
 * would look busy for 3.5 s after its processes have left. Other nodes would then send no work. Not thread-safe.
 */
final class DepartedDemand {
    /** Managed processes that ran here at the latest measurement, by their pid on this node. */
    private Map<Integer, ProcessReading> previous = Map.of();

    private final Map<Integer, DepartedProcess> departed = new HashMap<>();
    private long measuredAtNanos;

    private record DepartedProcess(ProcessReading reading, long departedAtNanos) {
        /**
         * Returns how much this process adds to the node's mean demand at the time {@code readAtNanos}, in processors.
         * The result shrinks to 0, because the mean covers only the last 3.5 s.
         */
        double demandAt(long readAtNanos) {
            double window = RecentRate.WINDOW_NANOS;
            double goneNanos = Math.max(0, readAtNanos - departedAtNanos);
            double runNanos = Math.min(reading.aliveMillis() * 1e6, window - goneNanos);
            return Math.max(0, runNanos) / window * reading.demand();
        }
    }

    /**
     * Stores a new measurement of the managed processes that run here, by pid. The node was measured at the same time.
     */
    void store(Map<Integer, ProcessReading> running, long nowNanos) {
        addDeparted(running.keySet(), nowNanos);
        previous = Map.copyOf(running);
        measuredAtNanos = nowNanos;
        departed.values().removeIf(g -> g.demandAt(nowNanos) <= 0);
    }

    /**
     * Returns the part of the latest measured demand that belongs to departed processes, in processors.
     *
     * @param runningPids pids of the processes that run here now
     */
    double demand(Set<Integer> runningPids, long nowNanos) {
        addDeparted(runningPids, nowNanos);
        return departed.values().stream()
                .mapToDouble(g -> g.demandAt(measuredAtNanos))
                .sum();
    }

    private void addDeparted(Set<Integer> runningPids, long nowNanos) {
        previous.forEach((pid, reading) -> {
            if (!runningPids.contains(pid)) {
                departed.putIfAbsent(pid, new DepartedProcess(reading, nowNanos));
            }
        });
        departed.keySet().removeAll(runningPids); // the process is back, or a new process has the same pid
    }
}
