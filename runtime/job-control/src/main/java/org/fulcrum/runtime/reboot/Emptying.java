package org.fulcrum.runtime.reboot;

import java.util.List;
import org.fulcrum.runtime.api.job.NodeNeed;

/**
 * The progress of a node's drain.
 *
 * @param isOrdered whether a drain of the jobs is ordered
 * @param needs everything that would notice a reboot
 * @param warnings what the jobs that have left may miss, and the processes that would end
 */
public record Emptying(boolean isOrdered, List<NodeNeed> needs, List<String> warnings) {}
