package org.fulcrum.views.kit.data;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PlainText;

/** Describes the level of automation that the living nodes of the local site report. Does not use JavaFX. */
public final class AutomationText {
    private static final String UNKNOWN = "unknown";

    private AutomationText() {}

    /** Returns a text such as {@code partial on 12 of 12 nodes}, or {@code partial on 9, full on 3 of 12 nodes}. */
    public static String of(SnapshotIndex cluster) {
        List<String> parts = new ArrayList<>();
        int nodes = 0;
        for (Map.Entry<String, Integer> level : levels(cluster).entrySet()) {
            parts.add(PlainText.of(level.getKey()) + " on " + Formats.count(level.getValue()));
            nodes += level.getValue();
        }
        return nodes == 0 ? UNKNOWN : String.join(", ", parts) + " of " + Formats.quantity(nodes, "node");
    }

    /** Returns the level that all nodes report; empty if the nodes differ, or if a node reports no level. */
    public static Optional<String> commonLevel(SnapshotIndex cluster) {
        Map<String, Integer> levels = levels(cluster);
        return levels.size() == 1 && !levels.containsKey(UNKNOWN)
                ? levels.keySet().stream().findFirst()
                : Optional.empty();
    }

    /** Returns the number of nodes per level, the most frequent level first. */
    private static Map<String, Integer> levels(SnapshotIndex cluster) {
        Map<String, Integer> counts = new TreeMap<>();
        for (NodeSnapshot node : cluster.nodes()) {
            if (!cluster.isDown(node.name()) && LocalSite.contains(cluster, node)) {
                counts.merge(node.automation().isEmpty() ? UNKNOWN : node.automation(), 1, Integer::sum);
            }
        }
        Map<String, Integer> sorted = new LinkedHashMap<>();
        counts.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .forEach(level -> sorted.put(level.getKey(), level.getValue()));
        return sorted;
    }
}
