package org.fulcrum.runtime.jobmanager;

import java.util.List;
import org.fulcrum.runtime.api.job.NodeNeed;

/**
 * The progress of {@code drain --jobs}. The names of the components are keys of its JSON.
 *
 * @param ordered false if another order has replaced the drain
 * @param longestMoveMillis age of the oldest job move in progress, or 0
 * @param needs everything that would notice a switch-off, one line each
 * @param warnings what the jobs that have left may miss at their new homes, one line each
 * @param needDetails the same as {@code needs}, in parts
 */
public record JobDrainState(
        String node,
        boolean ordered,
        long longestMoveMillis,
        List<String> needs,
        List<String> warnings,
        List<NodeNeed> needDetails) {}
