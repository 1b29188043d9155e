package org.fulcrum.runtime.core.balance;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.fulcrum.runtime.api.unit.ByteSize;

/**
 * Selects the best node for one process. This is the node where the process runs fastest; of nearly equal nodes, the
 * one with the lowest cost ({@link MarginalCost}). Only nodes that accept the process, have enough memory and sent a
 * recent report are considered. Used for processes that start, and when a user orders a move to "best".
 */
public final class BestNode {
    /** Two nodes count as equally fast if the slower one reaches at least this part of the other's pace. */
    static final double EQUAL_PACE_RATIO = 0.97;

    /** Min factor by which another node must be faster than the current one. This prevents moves back and forth. */
    public static final double HYSTERESIS = 1.15;

    private BestNode() {}

    /**
     * The selected node.
     *
     * @param node the best node, which can be the current node of the process; empty if no node accepts the process and
     *     its current node is unknown
     * @param reason the reason, as text for people
     */
    public record Choice(Optional<String> node, String reason) {}

    private record Estimate(NodeView node, double pace, double cost) {}

    /**
     * Selects the best node for a running process.
     *
     * @param current the node on which the process runs, with a load that includes the process; empty if no data about
     *     that node is available
     * @param process the process to move
     * @param nodes data about other nodes; {@code current} may be among them
     * @param rules which sites accept guests from each other
     * @param parameters the settings of the balance
     */
    public static Choice choose(
            Optional<NodeView> current,
            ProcessView process,
            List<KnownNode> nodes,
            SiteRules rules,
            Parameters parameters) {
        Optional<NodeView> here = current.filter(NodeView::canRunProcesses);
        NodeView hereWithout = here.orElse(NO_NODE).minus(process);
        Optional<Estimate> there = best(hereWithout, process, nodes, rules, parameters);
        Optional<Estimate> now = here.map(n -> estimate(n.minus(process), process, MarginalCost.forNodes(n, nodes)));
        if (there.isEmpty()) {
            return new Choice(
                    current.map(NodeView::name),
                    "no other node has a recent report and " + ByteSize.of(process.bytes()) + " of free memory");
        }
        if (now.isPresent() && !isBetter(there.get(), now.get())) {
            return new Choice(
                    current.map(NodeView::name),
                    "no node is better than " + describe(now.get()) + "; next best " + describe(there.get()));
        }
        String comparison = now.map(p -> "; now " + describe(p)).orElse("");
        return new Choice(Optional.of(there.get().node().name()), describe(there.get()) + comparison);
    }

    /**
     * Selects the best node for a process that starts. This is the node where the user starts the process, unless
     * another node is better.
     *
     * @param self the node where the user starts the process, with a load that does not include the process
     */
    public static Choice place(
            NodeView self, ProcessView process, List<KnownNode> nodes, SiteRules rules, Parameters parameters) {
        return choose(Optional.of(self.plus(process)), process, nodes, rules, parameters);
    }

    private static final NodeView NO_NODE = new NodeView("", "", 0, 0, 0, 0, 0, 0, 0, 0, Availability.OPEN);

    private static Optional<Estimate> best(
            NodeView self, ProcessView process, List<KnownNode> nodes, SiteRules rules, Parameters parameters) {
        Candidates candidates = new Candidates(self, nodes, parameters);
        MarginalCost costs = MarginalCost.forNodes(self, candidates.all());
        List<Estimate> estimates = candidates.accepting(process, rules, parameters).stream()
                .map(k -> estimate(k.node(), process, costs))
                .toList();
        double fastest = estimates.stream().mapToDouble(Estimate::pace).max().orElse(0);
        return estimates.stream()
                .filter(p -> p.pace() >= EQUAL_PACE_RATIO * fastest)
                .min(Comparator.comparingDouble(Estimate::cost)
                        .thenComparing(p -> p.node().name()));
    }

    /** Calculates pace and cost of the process on a node whose load does not include the process. */
    private static Estimate estimate(NodeView node, ProcessView process, MarginalCost costs) {
        return new Estimate(node, Pace.afterMove(node, process, 0), costs.marginalThere(node, process));
    }

    /** The cost grows exponentially with the load. So between two full nodes, mere noise can halve it. */
    private static boolean isBetter(Estimate there, Estimate here) {
        boolean isCheaper = there.node().loadPerCore() < 1 && there.cost() * HYSTERESIS * 2 < here.cost();
        return there.pace() > here.pace() * HYSTERESIS || (there.pace() >= here.pace() * EQUAL_PACE_RATIO && isCheaper);
    }

    private static String describe(Estimate p) {
        return String.format(
                Locale.ROOT, "%s; pace %.3g, cost %.3g", Candidates.describe(p.node()), p.pace(), p.cost());
    }
}
