package org.fulcrum.runtime.core.balance;

import java.util.List;

/**
 * Calculates what a process costs on a node (paper §2.2 and its reference [5]). If the part u of a resource is in use,
 * the price of the resource is n^u. A scarce resource is therefore much more expensive than a free one, and the prices
 * of different resources can be added.
 *
 * <p>The base n is the number of considered nodes, but at least {@value #MIN_BASE}. With a smaller base, 5 processes on
 * 4 cores would cost almost the same as 4 processes. For u above {@value #MAX_EXPONENT}, the price follows the tangent
 * of the curve, so that it stays finite and still rises.
 *
 * @param base the base n of the price
 * @param referenceSpeed highest speed of the considered nodes; the cost of slower processors is scaled by it
 */
public record MarginalCost(double base, double referenceSpeed) {
    static final double MIN_BASE = 8;
    static final double MAX_EXPONENT = 40;

    /** Creates the cost function for a node and its candidates. */
    static MarginalCost forNodes(NodeView self, List<KnownNode> candidates) {
        double fastest = self.speed();
        for (KnownNode known : candidates) {
            fastest = Math.max(fastest, known.node().speed());
        }
        return new MarginalCost(Math.max(MIN_BASE, candidates.size() + 1), fastest > 0 ? fastest : 1);
    }

    /** Returns the price of a resource whose part {@code use} is in use. */
    double price(double use) {
        double exponent = Math.min(Math.max(use, 0), MAX_EXPONENT);
        return Math.pow(base, exponent) * (1 + Math.max(0, use - MAX_EXPONENT) * Math.log(base));
    }

    /**
     * Returns the cost of a node: the sum of the prices of its processors, its memory and its system calls to home
     * nodes. If work takes longer because processors are slow or wait for memory, the price of the processors rises by
     * the same factor. This factor is not part of the exponent. So a slow idle processor is still cheaper than a
     * crowded fast one.
     */
    public double cost(NodeView node) {
        if (!node.canRunProcesses()) {
            return Double.POSITIVE_INFINITY;
        }
        double slowdown = referenceSpeed / node.speed() / (1 - Pace.stall(node));
        return slowdown * price(node.loadPerCore())
                + price(node.memoryUse() + node.memoryStall())
                + price(node.homeTraffic());
    }

    /** Returns the marginal cost of a process on its current node. The node's load includes the process. */
    public double marginalHere(NodeView node, ProcessView process) {
        NodeView withoutLowerPriority = node.withCompetingLoad(process);
        return cost(withoutLowerPriority) - cost(withoutLowerPriority.minus(process));
    }

    /**
     * Returns the marginal cost that a process would have on another node. The node's load does not include the
     * process.
     */
    public double marginalThere(NodeView node, ProcessView process) {
        NodeView withoutLowerPriority = node.withCompetingLoad(process);
        return cost(withoutLowerPriority.plus(process)) - cost(withoutLowerPriority);
    }
}
