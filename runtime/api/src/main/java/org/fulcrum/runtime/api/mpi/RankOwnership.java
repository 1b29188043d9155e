package org.fulcrum.runtime.api.mpi;

import java.util.Map;

/**
 * The answer of a planner to the samples of some ranks.
 *
 * @param isPlanned whether the planner places the ranks of the job
 * @param leavingCosts the cost for the job if a rank must leave its node, by the rank's process. Only the order of the
 *     costs on one node has a meaning. A rank is missing if its cost is unknown.
 */
public record RankOwnership(boolean isPlanned, Map<String, Double> leavingCosts) {
    /** The answer for a job that follows the rules for single processes. */
    public static final RankOwnership NONE = new RankOwnership(false, Map.of());

    /** Copies the map. */
    public RankOwnership {
        leavingCosts = Map.copyOf(leavingCosts);
    }
}
