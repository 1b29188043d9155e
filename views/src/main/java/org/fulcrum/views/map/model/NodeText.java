package org.fulcrum.views.map.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.LocalSite;
import org.fulcrum.views.kit.data.SlurmText;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Texts about a node, for its card, its tooltip and screen readers. */
public final class NodeText {
    private NodeText() {}

    /** Returns the number, clock rate and speed of the node's processors. */
    public static String processors(NodeSnapshot node) {
        return Formats.processors(node.cpuCount(), node.cpuMegahertz()) + ", " + Formats.speed(node.speed());
    }

    /**
     * Returns the number of guests, and the number of processes that did not fit into the node's report. If the report
     * contains no guests, returns only the second number, because some of those processes may be guests.
     */
    public static String guests(NodeSnapshot node, int omitted) {
        String guests = Formats.quantity(node.guests(), "guest");
        String leftOut = Formats.quantity(omitted, "program") + " not shown";
        if (omitted == 0) {
            return guests;
        }
        return node.guests() == 0 ? leftOut : guests + ", " + leftOut;
    }

    /** Returns how many processors the node's programs want now, and how many the node has. */
    public static String demand(NodeSnapshot node) {
        return String.format(Locale.ROOT, "%.1f of %s", node.demand(), Formats.processors(node.cpuCount(), 0));
    }

    /** Returns the used and the total memory of the node. */
    public static String memory(NodeSnapshot node) {
        return Formats.bytesOf(node.memoryTotalBytes() - node.memoryAvailableBytes(), node.memoryTotalBytes());
    }

    /** Returns detailed information about the node, one fact per line. */
    public static String tooltip(NodeSnapshot node, SnapshotIndex cluster) {
        List<String> lines = new ArrayList<>();
        lines.add("address: " + node.address());
        lines.add("takes programs of the local site: "
                + Admittance.refusal(cluster, node)
                        .map(cause -> "no, " + cause)
                        .orElse(
                                LocalSite.contains(cluster, node)
                                                || cluster.partners(node.name()).isPresent()
                                        ? "yes, if they fit"
                                        : "unknown"));
        lines.add("CPUs: " + processors(node) + " (1.00 is the reference core)");
        lines.add(String.format(
                Locale.ROOT, "wanted now: %.2f CPUs; load of the last minute: %.2f", node.demand(), node.load()));
        lines.add("memory: " + memory(node) + " used, " + memoryStall(node));
        lines.add("the mark in the bar is the memory threshold; the dashed part is the expected growth of one minute");
        cluster.inSlurm(node).ifPresent(slurm -> lines.add("Slurm: " + SlurmText.line(slurm)));
        if (!node.cpu().level().isEmpty()) {
            lines.add("instructions: " + node.cpu().level());
        }
        if (!node.cpu().missingFeatures().isEmpty()) {
            lines.add("missing instructions that other nodes have: "
                    + String.join(" ", node.cpu().missingFeatures()));
        }
        return String.join("\n", lines);
    }

    private static String memoryStall(NodeSnapshot node) {
        return node.memoryStall() < 0
                ? "stall time " + Formats.UNKNOWN
                : "programs stalled " + Formats.percent(100 * node.memoryStall()) + " of the last second";
    }

    /** Returns one sentence for screen readers. */
    public static String accessible(NodeSnapshot node) {
        return "node %s, %s, %s wanted, memory %s, memory pressure %s, %s, %s"
                .formatted(
                        node.name(),
                        PlainText.of(node.availability().describe()),
                        demand(node),
                        memory(node),
                        Formats.percent(node.memoryPressurePercent()),
                        Formats.speed(node.speed()),
                        guests(node, 0));
    }
}
