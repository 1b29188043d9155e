package org.fulcrum.runtime.core.balance;

import java.util.List;

/**
 * All data on which a node bases its decisions.
 *
 * @param self current measurements of the node
 * @param processes processes that run on the node: its own and its guests
 * @param candidates data about other nodes
 * @param movesInFlight number of moves from the node that are in progress
 * @param rules which sites accept guests from each other, and with which priority
 * @param chance random number from 0 to 1; with it, different nodes select different targets when several are equally
 *     good
 */
public record Situation(
        NodeView self,
        List<ProcessView> processes,
        List<KnownNode> candidates,
        int movesInFlight,
        SiteRules rules,
        double chance) {
    /** Copies the lists. */
    public Situation {
        processes = List.copyOf(processes);
        candidates = List.copyOf(candidates);
    }
}
