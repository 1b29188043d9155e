package org.fulcrum.runtime.slurm.requeue.forecast;

import java.util.EnumMap;
import java.util.Map;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.Verdict;

/** Estimates the time that Slurm's requeue adds to a migration, from this node's earlier handovers. Thread-safe. */
public final class HandoverTimes {
    /** Weight of the latest handover. */
    private static final double WEIGHT = 0.5;

    /** The ways of a job, each with the delays that are assumed before the first handover. */
    public enum Route {
        DIRECT(3_000, 0),
        THROUGH_STORAGE(5_000, 4_000),
        TO_STORAGE(1_500, 0);

        private final double totalMillis;
        private final double pauseMillis;

        Route(double totalMillis, double pauseMillis) {
            this.totalMillis = totalMillis;
            this.pauseMillis = pauseMillis;
        }
    }

    private record Delays(double totalMillis, double pauseMillis) {}

    private final Map<Route, Delays> learned = new EnumMap<>(Route.class);

    /** Returns the verdict about the job's processes, with the delays of a handover. */
    public synchronized Verdict addTo(Verdict ofProcesses, Route route) {
        Delays delays = learned.getOrDefault(route, new Delays(route.totalMillis, route.pauseMillis));
        return new Verdict(
                ofProcesses.possible(),
                ofProcesses.reasons(),
                ofProcesses.estimatedBytes(),
                ofProcesses.estimatedPauseMillis() + delays.pauseMillis,
                ofProcesses.estimatedTotalMillis() + delays.totalMillis);
    }

    /** Compares a finished handover with the verdict about its processes. */
    public synchronized void learn(Verdict ofProcesses, Route route, MoveCost cost) {
        learned.merge(
                route,
                new Delays(
                        Math.max(0, cost.totalMillis() - ofProcesses.estimatedTotalMillis()),
                        Math.max(0, cost.frozenMillis() - ofProcesses.estimatedPauseMillis())),
                (before, now) -> new Delays(
                        before.totalMillis + WEIGHT * (now.totalMillis - before.totalMillis),
                        before.pauseMillis + WEIGHT * (now.pauseMillis - before.pauseMillis)));
    }
}
