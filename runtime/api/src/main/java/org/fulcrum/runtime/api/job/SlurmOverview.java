package org.fulcrum.runtime.api.job;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Slurm's nodes and jobs, as far as the user may see them.
 *
 * @param takenAt time of the controller's last answer
 * @param failure why the latest question has failed; empty if the controller answers
 * @param waitingJobs length of the queue, in which each task of an array counts; with {@code PrivateData=jobs}, only
 *     the user's own
 * @param nodes by their names in Slurm
 */
public record SlurmOverview(Instant takenAt, String failure, long waitingJobs, Map<String, Node> nodes) {
    /**
     * A node.
     *
     * @param state such as {@code mixed+drain}
     * @param reason why the node is drained or down; may be empty
     * @param jobCount number of the node's jobs; in a large cluster, {@code jobs} has only the first ones
     * @param jobs the job with the latest end first
     */
    public record Node(
            String state,
            String reason,
            int processors,
            int allocatedProcessors,
            long memoryBytes,
            long allocatedBytes,
            int jobCount,
            List<Job> jobs) {}

    /**
     * A job with an allocation.
     *
     * @param handle the id as squeue shows it, such as {@code 120_3}
     * @param name empty if the user may not see it
     * @param processors on all nodes of the job together
     * @param end empty if the job has no time limit
     */
    public record Job(
            String id,
            String handle,
            String name,
            String user,
            String state,
            int nodeCount,
            int processors,
            Optional<Instant> end) {}

    /** Copies the map. */
    public SlurmOverview {
        nodes = Map.copyOf(nodes);
    }

    /** Returns the name that Slurm has for a node of Fulcrum: the part before the first dot. */
    public static String slurmName(String node) {
        int dot = node.indexOf('.');
        return dot < 0 ? node : node.substring(0, dot);
    }

    /** Returns a node by its name in Fulcrum. */
    public Optional<Node> node(String name) {
        return Optional.ofNullable(nodes.get(slurmName(name)));
    }
}
