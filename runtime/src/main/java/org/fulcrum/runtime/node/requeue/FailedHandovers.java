package org.fulcrum.runtime.node.requeue;

import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.node.slurm.AwayProcesses;

/**
 * Counts the handovers that have failed after their requeue, so that a drain does not repeat them without end.
 * Thread-safe.
 */
final class FailedHandovers {
    static final int MAX_PER_JOB = 2;

    private record Failures(int count, String lastCause) {}

    private final Map<String, Failures> byJob = AwayProcesses.latestJobs();

    void add(String jobId, String cause) {
        byJob.merge(jobId, new Failures(1, cause), (earlier, _) -> new Failures(earlier.count + 1, cause));
    }

    /** Returns why a drain must not try a job again. */
    Optional<String> obstacle(String jobId) {
        return Optional.ofNullable(byJob.get(jobId))
                .filter(failures -> failures.count >= MAX_PER_JOB)
                .map(failures -> "stays after " + failures.count
                        + " failed handovers, until somebody orders the drain again; the last cause: "
                        + failures.lastCause);
    }

    void clear() {
        byJob.clear();
    }
}
