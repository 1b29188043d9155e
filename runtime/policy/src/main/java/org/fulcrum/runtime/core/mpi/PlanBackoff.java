package org.fulcrum.runtime.core.mpi;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Remembers the plans of a job, so that the planner neither repeats failed ones nor reverses recent ones. */
final class PlanBackoff {
    private static final long AFTER_FAILURE_MILLIS = 600_000;
    private static final long AFTER_DISTURBANCE_MILLIS = 10_000;

    /** Each further failure multiplies the waiting time by 4, at most this often. */
    private static final int MAX_STEPS = 5;

    private static final int MAX_EXCUSED_FAILURES = 2;

    /** Factor by which a plan must promise more than a failed one, to be tried before the waiting time is over. */
    private static final double HIGHER_PROMISE = 1.2;

    /** Time for which a rank returns to a node only for a large gain, in milliseconds. */
    private static final long RETURN_MILLIS = 600_000;

    /** Smaller gains also arise when other programs give way to a plan, and then vanish with the next plan. */
    private static final double MIN_RETURN_SPEEDUP = 1.3;

    private final Map<Departure, Long> departureMillis = new HashMap<>();
    private final Set<List<String>> undonePlacements = new HashSet<>();
    private int failures;
    private double failedSpeedup;
    private long untilMillis = Long.MIN_VALUE;

    private record Departure(int rank, String node) {}

    /** Stores the migrations of a plan that is no undo. */
    void migrated(List<MpiPlan.Migration> done, long nowMillis) {
        for (MpiPlan.Migration migration : done) {
            departureMillis.put(
                    new Departure(migration.rank().rank(), migration.rank().node()), nowMillis);
        }
    }

    /**
     * Returns whether a plan with a small gain sends at least half of its ranks back to nodes that they have just left.
     */
    boolean reversesRecentPlan(MpiPlan plan, long nowMillis) {
        departureMillis.values().removeIf(millis -> nowMillis - millis >= RETURN_MILLIS);
        long returning = plan.migrations().stream()
                .map(migration -> new Departure(migration.rank().rank(), migration.to()))
                .filter(departureMillis::containsKey)
                .count();
        return plan.speedup() < MIN_RETURN_SPEEDUP
                && 2 * returning >= plan.migrations().size();
    }

    /** Stores that a plan has not helped. A plan that was refused or disturbed gets its next attempt soon. */
    void failed(MpiPlan plan, boolean ranAsPlanned, long nowMillis) {
        long millis = ranAsPlanned ? AFTER_FAILURE_MILLIS : AFTER_DISTURBANCE_MILLIS;
        failedSpeedup = Math.max(plan.speedup(), nowMillis < untilMillis ? failedSpeedup : 0);
        untilMillis = nowMillis + (millis << 2 * Math.min(MAX_STEPS, failures++));
    }

    void undone(List<String> placement) {
        undonePlacements.add(placement);
    }

    /** Allows an undone placement again, after the waiting time. */
    void wasNotTheCause(List<String> placement) {
        undonePlacements.remove(placement);
    }

    /** Ends the waiting time. After several failures it stays, because a job with phases could oscillate. */
    void undoWasHarmful() {
        if (failures <= MAX_EXCUSED_FAILURES) {
            untilMillis = Long.MIN_VALUE;
        }
    }

    void helped() {
        failures = Math.max(0, failures - 1);
    }

    boolean forbids(MpiPlan plan, List<String> placement, long nowMillis) {
        return undonePlacements.contains(MpiPlan.apply(plan.migrations(), placement))
                || nowMillis < untilMillis && plan.speedup() < HIGHER_PROMISE * failedSpeedup;
    }
}
