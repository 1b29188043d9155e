package org.fulcrum.views.overview;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.balancing.LoadOutlook;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Freshness;
import org.fulcrum.views.kit.data.NodeOutlook;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.map.model.NodeText;

/** The rows of "Needs attention" about memory that will soon be short, and about lasting overload. */
record LoadRows(SnapshotIndex cluster, OverviewCommands commands) {
    private static final int MAX_DETAILS = 8;

    /** Adds the rows. A node that already has a row about its memory keeps that row. */
    void addTo(Map<String, Supplier<Attention.Row>> all) {
        double threshold = NodeOutlook.threshold(cluster.snapshot());
        List<NodeSnapshot> nodes = cluster.presentNodes().stream()
                .filter(node -> node.ageMillis() < Freshness.SILENT_MILLIS)
                .toList();
        nodes.stream()
                .filter(node -> node.memoryUsedFraction() >= threshold
                        || cluster.outlook(node.name()).expectedUse(node) >= threshold)
                .forEach(node -> all.putIfAbsent(
                        Attention.idOf(Attention.Kind.MEMORY, node.name()), () -> memory(node, threshold)));
        List<NodeSnapshot> overloaded =
                nodes.stream().filter(NodeOutlook::isOverloaded).toList();
        if (!overloaded.isEmpty()) {
            all.put(Attention.idOf(Attention.Kind.OVERLOAD, "nodes"), () -> overload(overloaded));
        }
    }

    private Attention.Row memory(NodeSnapshot node, double threshold) {
        NodeOutlook outlook = cluster.outlook(node.name());
        double left = threshold - node.memoryUsedFraction();
        String when = left <= 0
                ? " has reached its memory threshold"
                : " reaches its memory threshold in about "
                        + 10 * (long) Math.ceil(left / outlook.memoryPerSecond() / 10) + " s";
        String next = outlook.nextToLeave(cluster.snapshot())
                .map(program -> ". Next to leave: " + program)
                .orElse(outlook.answer().isPresent() ? ". No program can leave" : "");
        return new Attention.Row(Attention.Kind.MEMORY, node.name(), node.name() + when + next, show(node));
    }

    private Attention.Row overload(List<NodeSnapshot> nodes) {
        NodeSnapshot first = nodes.getFirst();
        double factor = nodes.stream().mapToDouble(NodeSnapshot::demand).sum()
                / nodes.stream().mapToDouble(NodeSnapshot::cpuCount).sum();
        String subject = nodes.size() == 1
                ? first.name() + " wants %.1f times its CPUs"
                : Formats.count(nodes.size()) + " nodes want %.1f times their CPUs";
        boolean hasOneCause =
                nodes.stream().limit(MAX_DETAILS).map(this::obstacle).distinct().count() == 1;
        String cause = obstacle(first)
                .map(text -> ". Nothing moves" + (hasOneCause ? "" : " from " + first.name()) + ": " + text)
                .orElse("");
        return new Attention.Row(
                        Attention.Kind.OVERLOAD,
                        "nodes",
                        String.format(Locale.ROOT, subject, factor) + cause,
                        show(first))
                .withDetails(nodes.stream()
                        .limit(MAX_DETAILS)
                        .map(node -> node.name() + " wants " + NodeText.demand(node)
                                + obstacle(node).map(text -> "; " + text).orElse(""))
                        .collect(Collectors.joining("\n")));
    }

    private Optional<String> obstacle(NodeSnapshot node) {
        return cluster.outlook(node.name())
                .answer()
                .map(LoadOutlook::obstacle)
                .filter(text -> !text.isEmpty())
                .map(NodeWords::of);
    }

    private Notice.Action show(NodeSnapshot node) {
        return new Notice.Action("Show", () -> commands.showNode(node.name()));
    }
}
