package org.fulcrum.runtime.lifecycle.rules;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobSize;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.LastAttempt;
import org.fulcrum.runtime.lifecycle.RunningJob;
import org.fulcrum.runtime.lifecycle.SharedFacts;
import org.fulcrum.runtime.lifecycle.StartRule;
import org.fulcrum.runtime.scheduling.JobDrainOrder;

/** Lets all jobs leave while {@code drain --jobs} is ordered. */
public final class DrainRule implements StartRule {
    /**
     * Before a deadline, simultaneous moves share at most this memory. Otherwise several large jobs could all be too
     * late.
     */
    private static final long MAX_SHARED_BYTES = 256L << 20;

    @Override
    public JobOperation operation() {
        return JobOperation.DRAIN;
    }

    @Override
    public Optional<Long> dueMillis(JobStatus status, SharedFacts facts) {
        return status.running()
                .filter(running ->
                        facts.drain().filter(order -> order.moves(status.id())).isPresent()
                                && running.size().isPresent()
                                && !(running.is(RunningJob.Mark.WAITING)
                                        && awaitsRoom(facts.drain().orElseThrow()))
                                && status.copy().isEmpty()
                                && !status.has(JobOperation.ORDER)
                                && !status.has(JobOperation.HANDOVER)
                                && !status.has(JobOperation.FIRST_GUARD))
                .map(_ -> AT_ONCE);
    }

    /**
     * Returns whether a job that has a placeholder only waits. A drain that may store the job tries that again, because
     * room may not come for hours.
     */
    public static boolean awaitsRoom(JobDrainOrder order) {
        return !order.hibernates();
    }

    /** Jobs whose moves fail slowly must not keep the others from their turn. */
    @Override
    public Comparator<JobStatus> precedence(SharedFacts facts) {
        return Comparator.comparing((JobStatus status) -> status.lastAttempt(JobOperation.DRAIN)
                        .filter(LastAttempt::isRepeatedFailure)
                        .isPresent())
                .thenComparing(DrainRule::sizeOf, bySize(hasDeadline(facts)));
    }

    /**
     * Returns the order of departure. Without a deadline, the largest job is first, because the targets still have the
     * most memory then.
     */
    public static Comparator<JobSize> bySize(boolean hasDeadline) {
        return hasDeadline
                ? Comparator.comparingDouble(JobSize::secondsPerByte).reversed()
                : Comparator.comparingLong(JobSize::bytes).reversed();
    }

    @Override
    public boolean fitsBeside(JobStatus next, List<JobStatus> started, SharedFacts facts) {
        return !hasDeadline(facts) || started.isEmpty() || sizeOf(next).bytes() + bytesOf(started) <= MAX_SHARED_BYTES;
    }

    /** Returns a job's share of the remaining time, which is its share of the remaining memory. */
    public static double shareOfTime(JobStatus status, List<JobStatus> all) {
        return Math.min(1, (sizeOf(status).bytes() + 1.0) / (bytesOf(all) + 1.0));
    }

    private static boolean hasDeadline(SharedFacts facts) {
        return facts.drain().flatMap(JobDrainOrder::deadline).isPresent();
    }

    private static long bytesOf(List<JobStatus> jobs) {
        return jobs.stream().mapToLong(status -> sizeOf(status).bytes()).sum();
    }

    private static JobSize sizeOf(JobStatus status) {
        return status.running().flatMap(RunningJob::size).orElse(new JobSize(0, 1, 0));
    }
}
