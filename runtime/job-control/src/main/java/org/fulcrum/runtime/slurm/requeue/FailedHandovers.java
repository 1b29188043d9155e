package org.fulcrum.runtime.slurm.requeue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.node.AwayProcesses;

/**
 * Counts the handovers that have failed after their requeue, so that a drain does not repeat them without end.
 * Thread-safe.
 */
final class FailedHandovers {
    static final int MAX_PER_JOB = 2;

    private record Failures(int count, List<String> lastTarget, String lastCause) {}

    private final Map<String, Failures> byJob = AwayProcesses.latestJobs();

    /** Counts a failure. {@code target} has the nodes of the wanted allocation, separated by commas. */
    void add(String jobId, String target, String cause) {
        List<String> nodes =
                Stream.of(target.split(",")).map(SlurmController::slurmName).toList();
        byJob.merge(
                jobId, new Failures(1, nodes, cause), (earlier, _) -> new Failures(earlier.count + 1, nodes, cause));
    }

    /** Leaves out the nodes on which a job's last handover has failed, unless no other node remains. */
    Set<String> withoutLastTarget(String jobId, Set<String> nodes) {
        Failures failures = byJob.get(jobId);
        return failures == null || failures.lastTarget.containsAll(nodes)
                ? nodes
                : nodes.stream()
                        .filter(node -> !failures.lastTarget.contains(node))
                        .collect(Collectors.toSet());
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
