package org.fulcrum.runtime.core.room;

import java.util.BitSet;

/**
 * The request of a batch job.
 *
 * @param isExclusive whether the job takes whole nodes
 * @param allowedNodes the indexes of the nodes that suit the job; must not change
 */
public record Demand(int nodeCount, Resources perNode, boolean isExclusive, BitSet allowedNodes) {
    /** Returns the share of the job on a node of this size. */
    public Resources shareOf(Resources size) {
        return isExclusive ? size : perNode;
    }

    /** Returns whether a node has room for one share of the job. */
    public boolean fits(int node, Resources size, Resources free) {
        return free.covers(perNode) && free.covers(shareOf(size)) && allowedNodes.get(node);
    }
}
