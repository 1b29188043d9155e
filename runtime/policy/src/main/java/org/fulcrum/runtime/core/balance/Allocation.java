package org.fulcrum.runtime.core.balance;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Selects nodes for processes that start at the same time, for example the ranks of an MPI job (paper §3.1). The
 * processes are placed one after another, each on the node that {@link BestNode} would select. Processes that were
 * placed earlier count as load. This class has no side effects.
 */
public final class Allocation {
    /** Max number of processes per request. */
    public static final int MAX_PROCESSES = 65_536;

    private Allocation() {}

    /**
     * Returns how many processes each node gets.
     *
     * @param self the node that received the request; it can be selected, too
     * @param process the assumed needs of each process; its home is {@code self}
     * @param nodes data about other nodes
     * @param processes number of processes to place, at most {@link #MAX_PROCESSES}; 0 for one process per idle
     *     processor, but at least one
     * @return number of processes per node, in the order in which the nodes were selected; empty if no node accepts a
     *     process
     */
    public static Map<String, Integer> of(
            NodeView self,
            ProcessView process,
            List<KnownNode> nodes,
            SiteRules rules,
            Parameters parameters,
            int processes) {
        return place(self, process, nodes, rules, parameters, processes, true);
    }

    /** Like {@link #of}, but gives each node at most one process. The result may have fewer processes than wanted. */
    public static Map<String, Integer> onDifferentNodes(
            NodeView self,
            ProcessView process,
            List<KnownNode> nodes,
            SiteRules rules,
            Parameters parameters,
            int processes) {
        return place(self, process, nodes, rules, parameters, processes, false);
    }

    private static Map<String, Integer> place(
            NodeView self,
            ProcessView process,
            List<KnownNode> nodes,
            SiteRules rules,
            Parameters parameters,
            int processes,
            boolean sharesNodes) {
        Candidates candidates = new Candidates(self, nodes, parameters);
        List<NodeView> targets = new ArrayList<>();
        if (Candidates.canBeTarget(self) && Candidates.fits(self, process, parameters.room())) {
            targets.add(self);
        }
        candidates.accepting(process, rules, parameters).forEach(known -> targets.add(known.node()));
        MarginalCost costs = MarginalCost.forNodes(self, candidates.all());
        Map<String, Integer> chosen = new LinkedHashMap<>();
        int wanted = processes > 0 ? Math.min(processes, MAX_PROCESSES) : idleProcessors(targets);
        for (int placed = 0; placed < wanted && !targets.isEmpty(); placed++) {
            int index = indexOfBest(targets, process, costs);
            NodeView node = targets.get(index);
            if (sharesNodes && Candidates.fits(node.plus(process), process, parameters.room())) {
                targets.set(index, node.plus(process));
            } else {
                targets.remove(index);
            }
            chosen.merge(node.name(), 1, Integer::sum);
        }
        return chosen;
    }

    /** Returns the number of idle processors on all nodes, but at least 1. */
    private static int idleProcessors(List<NodeView> nodes) {
        double idle = 0;
        for (NodeView node : nodes) {
            idle += Math.rint(Math.max(0, node.cores() - node.load()));
        }
        return (int) Math.clamp(idle, 1, MAX_PROCESSES);
    }

    /**
     * Returns the index of the best node for the process. Of all nodes whose pace is within 3 % of the fastest, this is
     * the node with the lowest cost.
     */
    private static int indexOfBest(List<NodeView> nodes, ProcessView process, MarginalCost costs) {
        double fastest = 0;
        for (NodeView node : nodes) {
            fastest = Math.max(fastest, Pace.afterMove(node, process, 0));
        }
        int best = 0;
        double lowestCost = Double.POSITIVE_INFINITY;
        for (int i = 0; i < nodes.size(); i++) {
            if (Pace.afterMove(nodes.get(i), process, 0) >= BestNode.EQUAL_PACE_RATIO * fastest) {
                double cost = costs.marginalThere(nodes.get(i), process);
                if (cost < lowestCost) {
                    best = i;
                    lowestCost = cost;
                }
            }
        }
        return best;
    }
}
