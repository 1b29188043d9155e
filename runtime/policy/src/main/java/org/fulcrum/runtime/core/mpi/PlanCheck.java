package org.fulcrum.runtime.core.mpi;

import java.util.List;
import java.util.Optional;

/**
 * Compares the speed of a job after a plan with its speed before.
 *
 * @param before the job before the plan
 * @param done the migrations of the plan that have succeeded
 * @param sinceMillis the end of the last migration
 */
record PlanCheck(MpiPlan plan, JobProfile before, List<MpiPlan.Migration> done, long sinceMillis) {
    /** A job that keeps this part of its speed has not become slower. */
    static final double SLOWER = 0.98;

    /** A job has become faster if it reaches this factor. */
    static final double FASTER = 1.03;

    /** A speed-up between these two factors needs more samples. */
    private static final double CLEARLY_SLOWER = 0.8;

    private static final double CLEARLY_FASTER = 1.15;

    /** An undo that keeps less of the speed shows that the plan was good, and that the job itself had slowed down. */
    static final double HARMFUL_UNDO = 1 / CLEARLY_FASTER;

    private static final int LONG_SAMPLES = 8;
    private static final long TIMEOUT_MILLIS = 120_000;

    boolean isComplete() {
        return done.size() == plan.migrations().size();
    }

    /** Returns the placement that the check measures. */
    List<String> placement() {
        return MpiPlan.apply(done, before.placement());
    }

    /** Returns the job after the plan, as soon as enough samples have arrived. */
    Optional<JobProfile> after(JobHistory history) {
        return history.steadyProfile(2)
                .filter(after -> speedup(after) < CLEARLY_SLOWER || speedup(after) > CLEARLY_FASTER)
                .or(() -> history.steadyProfile(LONG_SAMPLES));
    }

    double speedup(JobProfile after) {
        return after.speed() / before.speed();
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
