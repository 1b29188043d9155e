package org.fulcrum.runtime.core.mpi;

import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Compares the speed of a job after a plan with its speed before.
 *
 * @param before the job before the plan
 * @param done the migrations of the plan that have succeeded
 * @param sinceMillis the end of the last migration
 */
record PlanCheck(MpiPlan plan, JobModel before, List<MpiPlan.Migration> done, long sinceMillis) {
    /** A job that keeps this part of its speed has not become slower. */
    private static final double SLOWER = 0.98;

    /** A job has become faster if it reaches this factor. */
    static final double FASTER = 1.03;

    /** A speed-up between these two factors needs more samples. */
    private static final double CLEARLY_SLOWER = 0.8;

    private static final double CLEARLY_FASTER = 1.15;

    /** An undo that keeps less of the speed shows that the plan was good, and that the job itself had slowed down. */
    static final double HARMFUL_UNDO = 1 / CLEARLY_FASTER;

    /** Other programs have disturbed a check if they have changed the predicted time by more than this part. */
    private static final double MAX_DISTURBANCE = 0.1;

    private static final int LONG_SAMPLES = 8;
    private static final long TIMEOUT_MILLIS = 120_000;

    /**
     * The result of a check.
     *
     * @param speedup the speed of the job, relative to the speed that its former placement would have now
     * @param isSlower whether the job has lost speed that its former placement would bring back
     * @param ranAsPlanned false if a part of the plan was refused, or if other programs have come or gone
     */
    record Result(double speedup, boolean isSlower, boolean ranAsPlanned) {}

    /** Returns the placement that the check measures. */
    List<String> placement() {
        return MpiPlan.apply(done, before.profile.placement());
    }

    /** Returns the job after the plan, as soon as enough samples have arrived. */
    Optional<JobProfile> after(JobHistory history) {
        return history.steadyProfile(2)
                .filter(after -> speedup(after) < CLEARLY_SLOWER || speedup(after) > CLEARLY_FASTER)
                .or(() -> history.steadyProfile(LONG_SAMPLES));
    }

    private double speedup(JobProfile after) {
        return after.speed() / before.profile.speed();
    }

    Result result(JobProfile after) {
        JobModel now = before.with(before.profile, after);
        OptionalDouble formerSlowdown = slowdown(now, before.profile.placement());
        double speedup = speedup(after) * formerSlowdown.orElse(1);
        boolean isDisturbed =
                formerSlowdown.isPresent() || slowdown(now, placement()).isPresent();
        return new Result(
                speedup,
                Math.max(speedup, speedup(after)) < SLOWER,
                done.size() == plan.migrations().size() && !isDisturbed);
    }

    /** Returns the factor by which other programs have changed the time of a placement; empty if it is near 1. */
    private OptionalDouble slowdown(JobModel now, List<String> placement) {
        double factor = now.secondsIn(placement) / before.secondsIn(placement);
        return Math.abs(factor - 1) > MAX_DISTURBANCE ? OptionalDouble.of(factor) : OptionalDouble.empty();
    }

    boolean hasTimedOut(long nowMillis) {
        return nowMillis - sinceMillis > TIMEOUT_MILLIS;
    }

    /** Returns the plan that sends the ranks back, without those that have got a reason to stay. */
    MpiPlan undo(JobProfile after) {
        List<MpiPlan.Migration> back = done.stream()
                .map(MpiPlan.Migration::rank)
                .map(earlier -> new MpiPlan.Migration(after.ranks().get(earlier.rank()), earlier.node(), 0))
                .filter(migration -> migration.rank().stayReason().isEmpty())
                .toList();
        return new MpiPlan(back, 1 / speedup(after), plan.costSeconds(), true);
    }
}
