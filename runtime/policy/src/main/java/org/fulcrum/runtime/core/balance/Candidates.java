package org.fulcrum.runtime.core.balance;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The nodes that can be the target of a move. They accept processes, can run them, and have a recent report.
 * Implausible figures in their reports are corrected. An object is used for one decision round; each decided move is
 * added to the load of its target at once.
 */
final class Candidates {
    /**
     * Max believed speed of another node, as a multiple of the deciding node's speed. Higher reported speeds are
     * reduced to this value.
     */
    static final double MAX_SPEED_RATIO = 8;

    private final List<KnownNode> nodes = new ArrayList<>();

    Candidates(NodeView self, List<KnownNode> known, Parameters parameters) {
        for (KnownNode k : known) {
            if (!k.node().name().equals(self.name())
                    && k.ageMillis() <= parameters.freshMillis()
                    && canBeTarget(k.node())) {
                nodes.add(new KnownNode(withPlausibleFigures(k.node(), self), k.ageMillis(), k.bytesPerSecond()));
            }
        }
    }

    /**
     * Returns whether a node can be a target at all: it accepts processes, can run them, and its figures are finite
     * numbers.
     */
    static boolean canBeTarget(NodeView node) {
        return node.availability() == Availability.OPEN
                && node.canRunProcesses()
                && node.cores() < 1e6
                && Double.isFinite(
                        node.speed() + node.load() + node.foreignLoad() + node.memoryStall() + node.homeTraffic());
    }

    /**
     * Returns a node with implausible figures corrected. Negative figures become 0, and speed is limited by
     * {@link #MAX_SPEED_RATIO}.
     */
    static NodeView withPlausibleFigures(NodeView node, NodeView self) {
        double maxSpeed = self.speed() > 0.01 ? self.speed() * MAX_SPEED_RATIO : node.speed();
        boolean isPlausible = node.speed() <= maxSpeed
                && node.load() >= 0
                && node.foreignLoad() >= 0
                && node.memoryUsedBytes() >= 0
                && node.memoryStall() >= 0
                && node.homeTraffic() >= 0;
        if (isPlausible) {
            return node;
        }
        return new NodeView(
                node.name(),
                node.site(),
                node.cores(),
                Math.min(node.speed(), maxSpeed),
                node.load() >= 0 ? node.load() : 0,
                node.foreignLoad() >= 0 ? node.foreignLoad() : 0,
                node.memoryTotalBytes(),
                Math.max(0, node.memoryUsedBytes()),
                node.memoryStall() >= 0 ? node.memoryStall() : 0,
                node.homeTraffic() >= 0 ? node.homeTraffic() : 0,
                node.availability());
    }

    List<KnownNode> all() {
        return nodes;
    }

    /** Returns the nodes that may accept the process and still have free memory afterwards. */
    List<KnownNode> accepting(ProcessView process, SiteRules rules, Parameters parameters) {
        List<KnownNode> accepting = new ArrayList<>();
        for (KnownNode k : nodes) {
            if (accepts(k.node(), process, rules, parameters)) {
                accepting.add(k);
            }
        }
        return accepting;
    }

    /** Returns whether a node may accept the process and still has free memory afterwards. */
    static boolean accepts(NodeView node, ProcessView process, SiteRules rules, Parameters parameters) {
        return fits(node, process, parameters.room())
                && rules.mayRun(process, node.site())
                && !wouldLeaveAgain(node, process, parameters);
    }

    static boolean fits(NodeView node, ProcessView process, double room) {
        return node.memoryUsedBytes() + process.bytes() <= room * node.memoryTotalBytes();
    }

    /**
     * Returns whether the process would have to leave the node again at once. This happens to a guest from another site
     * if the node is crowded and runs processes of its own site.
     */
    private static boolean wouldLeaveAgain(NodeView node, ProcessView process, Parameters parameters) {
        return !process.homeSite().equals(node.site())
                && node.load() > node.foreignLoad()
                && node.plus(process).loadPerCore() > 1 + parameters.margin();
    }

    /** Adds a process that will move to a node to the load of that node. */
    void addProcess(String node, ProcessView process) {
        nodes.replaceAll(k -> k.node().name().equals(node)
                ? new KnownNode(k.node().plus(process), k.ageMillis(), k.bytesPerSecond())
                : k);
    }

    static String describe(KnownNode k) {
        NodeView n = k.node();
        return "%s (%s)".formatted(describe(n), String.format(Locale.ROOT, "%.1f s old", k.ageMillis() / 1000.0));
    }

    static String describe(NodeView n) {
        return String.format(
                Locale.ROOT,
                "%s: demand %.2f on %s x %s, memory %.0f %%",
                n.name(),
                n.load(),
                formatNumber(n.cores()),
                formatNumber(n.speed()),
                100 * n.memoryUse());
    }

    private static String formatNumber(double number) {
        return number == Math.rint(number)
                ? String.format(Locale.ROOT, "%.0f", number)
                : String.format(Locale.ROOT, "%.2f", number);
    }
}
