package org.fulcrum.runtime.api.job;

import java.util.List;

/**
 * The preview of a drain that gives all jobs of a node new homes.
 *
 * @param jobs in the order of their departure
 * @param needs other users of the node, which the drain does not move
 * @param unmanaged processes of users that Fulcrum does not manage, one line each
 */
public record SwitchOffPlan(List<Step> jobs, List<NodeNeed> needs, List<String> unmanaged) {
    /**
     * One job.
     *
     * @param to the new home; empty if the job would stay
     * @param millis expected duration of the move
     * @param obstacles why the job would stay
     * @param usesStream whether the job would still need the node for a terminal or a pipe
     * @param warnings what the job may notice at its new home
     * @param lacksRoom whether the job would stay only because no node has room, so that hibernation would help
     */
    public record Step(
            String id,
            String command,
            String to,
            long bytes,
            double millis,
            List<String> obstacles,
            boolean usesStream,
            List<String> warnings,
            boolean lacksRoom) {
        /** Copies the warnings. */
        public Step {
            warnings = List.copyOf(warnings);
        }
    }
}
