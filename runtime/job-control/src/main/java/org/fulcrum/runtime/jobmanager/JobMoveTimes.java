package org.fulcrum.runtime.jobmanager;

import java.util.Comparator;
import java.util.function.Supplier;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.job.Job;

/**
 * Corrects the expected durations of job moves by the moves that are done. The engine's estimate follows the size of a
 * job. It knows neither the time of a handover in Slurm, nor how busy the nodes are. Thread-safe.
 */
final class JobMoveTimes {
    /** The time of a smaller move does not depend on the network. */
    private static final long SMALL_BYTES = 64L << 20;

    /** Assumed time for a requeue and a new start, in milliseconds. */
    private static final double FIRST_HANDOVER_MILLIS = 3_000;

    /** Weight of the latest handover. */
    private static final double WEIGHT = 0.5;

    private static final int LATEST_MOVES = 5;

    private final Supplier<Stream<Activity>> moves;
    private double handoverMillis = FIRST_HANDOVER_MILLIS;

    /** {@code moves} returns the recent moves of the site. A node that is drained has often moved no job itself. */
    JobMoveTimes(Supplier<Stream<Activity>> moves) {
        this.moves = moves;
    }

    /** Adds a move that has taken {@code orderMillis} from the order to its end. */
    synchronized void add(Job job, MoveCost cost, long orderMillis) {
        if (job.isOfSlurm() && !cost.to().equals(Job.STORAGE)) {
            handoverMillis += WEIGHT * (Math.max(0, orderMillis - cost.totalMillis()) - handoverMillis);
        }
    }

    /** Returns a function for the expected duration of a move, in milliseconds. */
    synchronized ToDoubleBiFunction<Job, Verdict> estimate() {
        double handover = handoverMillis;
        double min = moves.get()
                .filter(move -> move.job().isPresent())
                .sorted(Comparator.comparingLong(Activity::ageMillis))
                .flatMap(move -> move.result().stream())
                .<MoveCost>mapMulti((result, costs) -> {
                    if (result instanceof MoveResult.Moved moved && moved.cost().bytes() < SMALL_BYTES) {
                        costs.accept(moved.cost());
                    }
                })
                .limit(LATEST_MOVES)
                .mapToDouble(MoveCost::totalMillis)
                .average()
                .orElse(0);
        return (job, verdict) -> Math.max(min, verdict.estimatedTotalMillis()) + (job.isOfSlurm() ? handover : 0);
    }
}
