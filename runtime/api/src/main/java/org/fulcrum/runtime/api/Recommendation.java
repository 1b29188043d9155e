package org.fulcrum.runtime.api;

import java.util.List;

/**
 * A move that a node recommends, because the policy does not allow the node to order the move automatically. The
 * recommendation comes from the node where the process runs.
 *
 * @param process process that would move
 * @param from node where the process runs
 * @param to node that the process would go to
 * @param cause cause of the recommendation in a few words
 * @param gainSeconds time that the process is expected to save during the rest of its life, seconds; negative when the
 *     move has another purpose
 * @param bytes memory to transfer, bytes
 * @param reasons detailed reasons in words and numbers
 */
public record Recommendation(
        ProcessKey process,
        String from,
        String to,
        String cause,
        double gainSeconds,
        long bytes,
        List<String> reasons) {
    /**
     * The cause of each recommendation that concerns the whole job of its process. The protocol has no field for this.
     */
    public static final String WHOLE_JOB = "leaves a crowded or slow node with its whole job";

    /** Copies the list. */
    public Recommendation {
        reasons = List.copyOf(reasons);
    }

    /** Returns whether the job of the process must get a new home. */
    public boolean isOfJob() {
        return cause.equals(WHOLE_JOB);
    }
}
