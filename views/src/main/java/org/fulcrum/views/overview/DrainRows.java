package org.fulcrum.views.overview;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.views.kit.data.BlockedJob;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.SlurmText;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Makes the rows of {@link Attention} about drains and reboots that wait. Jobs with equal causes share one row. */
record DrainRows(SnapshotIndex cluster, OverviewCommands commands) {
    /** From this number on, drained nodes share one row. */
    private static final int MIN_GROUPED_NODES = 3;

    void addTo(Map<String, Supplier<Attention.Row>> rows) {
        Map<String, SequencedMap<BlockedJob, List<String>>> byTitle = new LinkedHashMap<>();
        List<NodeSnapshot> stuck = new ArrayList<>();
        List<String> drained = new ArrayList<>();
        for (NodeSnapshot node : cluster.presentNodes()) {
            NodeAvailability state = node.availability();
            Optional<RebootStage> stage = cluster.rebootStage(node.name());
            boolean isStuck = state.state() == NodeAvailability.State.DRAINING
                    && !state.stuck().isEmpty();
            List<BlockedJob> jobs = stage.equals(Optional.of(RebootStage.BLOCKED))
                            || isStuck && cluster.jobs().traits(node.name()).drainsJobs()
                    ? BlockedJob.on(cluster, node.name())
                    : List.of();
            jobs.forEach(job -> byTitle.computeIfAbsent(job.title(), _ -> new LinkedHashMap<>())
                    .computeIfAbsent(job, _ -> new ArrayList<>())
                    .add(node.name()));
            if (isStuck && state.stuck().size() > jobs.size()) {
                stuck.add(node);
            } else if (state.state() == NodeAvailability.State.DRAINED && stage.isEmpty()) {
                drained.add(node.name());
            }
        }
        byTitle.forEach((title, jobs) ->
                rows.put(Attention.idOf(Attention.Kind.BLOCKED, subjectOf(title)), () -> blocked(title, jobs)));
        stuck.forEach(node -> rows.put(Attention.idOf(Attention.Kind.DRAIN, node.name()), () -> stuck(node)));
        if (drained.size() >= MIN_GROUPED_NODES) {
            rows.put(Attention.idOf(Attention.Kind.DRAINED, "nodes"), () -> drained(drained));
        } else {
            drained.forEach(node -> rows.put(Attention.idOf(Attention.Kind.DRAINED, node), () -> drained(node)));
        }
    }

    private static String subjectOf(String title) {
        return title.toLowerCase(Locale.ROOT).replaceAll("\\W+", "-");
    }

    private Attention.Row blocked(String title, SequencedMap<BlockedJob, List<String>> nodesByJob) {
        List<String> lines = new ArrayList<>();
        nodesByJob.forEach((job, nodes) -> lines.add(job.name() + " on " + String.join(", ", nodes) + ", "
                + SlurmText.remaining(job.end(), cluster.snapshot().takenAt()) + ": " + job.text()));
        Optional.of(nodesByJob.firstEntry().getKey().remedy())
                .filter(remedy -> !remedy.isEmpty())
                .ifPresent(remedy -> lines.add("Remedy: " + remedy));
        String node = nodesByJob.firstEntry().getValue().getFirst();
        return new Attention.Row(
                        Attention.Kind.BLOCKED,
                        subjectOf(title),
                        Formats.quantity(nodesByJob.size(), "job") + " cannot leave: " + title,
                        new Notice.Action("Show", () -> commands.maintain(List.of(node))))
                .withDetails(String.join("\n\n", lines));
    }

    private Attention.Row stuck(NodeSnapshot node) {
        return new Attention.Row(
                        Attention.Kind.DRAIN,
                        node.name(),
                        "The drain of " + node.name() + " is stuck",
                        new Notice.Action("Show", () -> commands.maintain(List.of(node.name()))))
                .withDetails(node.availability().stuck().stream()
                        .map(line -> NodeWords.of(cluster.jobs().withNames(ReasonMarks.withoutRefusal(line))))
                        .collect(Collectors.joining("\n")));
    }

    private Attention.Row drained(String node) {
        return new Attention.Row(
                        Attention.Kind.DRAINED,
                        node,
                        node + " is drained, and takes no programs",
                        new Notice.Action("Open it", () -> commands.open(node)))
                .needing(cluster.access().refusalForNodes());
    }

    private Attention.Row drained(List<String> nodes) {
        return new Attention.Row(
                        Attention.Kind.DRAINED,
                        "nodes",
                        Formats.count(nodes.size()) + " nodes are drained",
                        new Notice.Action("Open them", () -> nodes.forEach(commands::open)))
                .withDetails(String.join(", ", nodes))
                .needing(cluster.access().refusalForNodes());
    }
}
