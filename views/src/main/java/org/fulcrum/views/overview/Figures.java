package org.fulcrum.views.overview;

import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterSample;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Freshness;
import org.fulcrum.views.kit.data.JobOutlook;
import org.fulcrum.views.kit.data.OutageText;
import org.fulcrum.views.kit.data.SlurmText;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Computes the figures of the local site from a snapshot and the samples of the last hour. */
final class Figures {

    /** The id of the figure that only a site with Slurm has. The archive has no samples of it. */
    static final String QUEUE = "queue";

    /** The states of a figure, from the best to the worst. */
    enum State {
        NORMAL,
        WARNING,
        ALARMING
    }

    /**
     * One figure.
     *
     * @param id name of the figure, for stylesheets and tests
     * @param title what is counted
     * @param value the current value
     * @param detail the total, or the parts of the value
     * @param state decides the colour
     * @param history returns the value of a sample, for the sparkline
     * @param note a line instead of the sparkline; may be empty
     */
    record Figure(
            String id,
            String title,
            String value,
            String detail,
            State state,
            ToDoubleFunction<ClusterSample> history,
            String note) {
        Figure(
                String id,
                String title,
                String value,
                String detail,
                State state,
                ToDoubleFunction<ClusterSample> history) {
            this(id, title, value, detail, state, history, "");
        }
    }

    private Figures() {}

    static List<Figure> of(SnapshotIndex cluster, List<ClusterSample> lastHour, RecentMoves recent) {
        List<NodeSnapshot> nodes = cluster.presentNodes();
        double demand = nodes.stream().mapToDouble(NodeSnapshot::demand).sum();
        double cpus = nodes.stream().mapToDouble(NodeSnapshot::cpuCount).sum();
        long memory = nodes.stream().mapToLong(NodeSnapshot::memoryTotalBytes).sum();
        long used = memory
                - nodes.stream().mapToLong(NodeSnapshot::memoryAvailableBytes).sum();
        recent.update(cluster.snapshot());
        long failed = lastHour.stream().mapToInt(ClusterSample::failedMoves).sum();
        long sampled = lastHour.stream().mapToInt(ClusterSample::moves).sum()
                - failed
                + (lastHour.isEmpty()
                        ? 0
                        : recent.succeededSince(lastHour.getLast().time()));
        // The samples lack the moves that happened while their node was rebooting.
        long moves = Math.max(
                sampled, recent.succeededSince(cluster.snapshot().takenAt().minus(Duration.ofHours(1))));
        List<Figure> figures = new ArrayList<>(List.of(
                nodes(cluster, nodes),
                jobs(cluster),
                new Figure(
                        "processors",
                        "CPUs wanted",
                        number(demand),
                        "of " + number(cpus),
                        State.NORMAL,
                        ClusterSample::demand),
                new Figure(
                        "memory",
                        "Memory used",
                        Formats.bytes(used),
                        "of " + Formats.bytes(memory),
                        State.NORMAL,
                        ClusterSample::memoryUsedBytes),
                new Figure(
                        "moves",
                        "Migrations, last hour",
                        lastHour.isEmpty() ? Formats.UNKNOWN : Formats.count(moves),
                        failed == 0 ? "" : "and " + Formats.count(failed) + " failed",
                        State.NORMAL,
                        sample -> sample.moves() - sample.failedMoves())));
        cluster.slurm().overview().map(Figures::queue).ifPresent(figures::add);
        return figures;
    }

    /** A node takes work if it answers, and if both Fulcrum and Slurm have it open. */
    private static Figure nodes(SnapshotIndex cluster, List<NodeSnapshot> present) {
        long dead = cluster.snapshot().losses().stream()
                .filter(loss -> !loss.back() && !loss.silent())
                .count();
        long notResponding = cluster.snapshot().losses().stream()
                .filter(NodeLoss::isNotResponding)
                .count();
        List<NodeSnapshot> answering = present.stream()
                .filter(node -> Freshness.of(node.ageMillis()) != Freshness.SILENT)
                .toList();
        long open = answering.stream()
                .filter(node -> node.availability().isOpen()
                        && cluster.slurm()
                                .node(node.name())
                                .map(SlurmText::startsJobs)
                                .orElse(true))
                .count();
        long silent = present.size() - answering.size() + notResponding;
        int off = cluster.snapshot().off().size();
        long all = present.size() + off + dead + notResponding;
        return new Figure(
                "nodes",
                "Nodes taking work",
                Formats.count(open),
                "of " + Formats.count(all),
                dead + silent > 0 || open == 0 && all > 0 ? State.ALARMING : open < all ? State.WARNING : State.NORMAL,
                ClusterSample::nodes,
                joined(
                        part(dead, "dead"),
                        part(silent, "not responding"),
                        part(answering.size() - open, "closed"),
                        part(off, "off")));
    }

    /** A job is at risk if its node does not answer, or if its checkpoints fail. */
    private static Figure jobs(SnapshotIndex cluster) {
        long lost = 0;
        long unreachable = 0;
        for (NodeLoss loss : cluster.snapshot().losses()) {
            lost += OutageText.lost(loss).stream()
                    .filter(unit -> !unit.isJob()
                            || !JobOutlook.of(cluster, loss, unit, ZoneOffset.UTC)
                                    .continues())
                    .count();
            unreachable += OutageText.unreachable(loss).stream()
                    .filter(unit -> !JobOutlook.runsAgain(cluster, unit))
                    .count();
        }
        long atRisk = unreachable + cluster.jobs().withFailedCheckpoints().size();
        String note = joined(
                part(lost, "lost"),
                part(atRisk, "at risk"),
                part(cluster.jobs().stored().size(), "stored"));
        return new Figure(
                "jobs",
                "Jobs",
                Formats.count(cluster.jobs().runningCount() + cluster.slurm().unmanagedCount()),
                "running",
                lost > 0 ? State.ALARMING : atRisk > 0 ? State.WARNING : State.NORMAL,
                ClusterSample::programs,
                note.isEmpty()
                        ? Formats.quantity(cluster.runningCount(), "program") + ", "
                                + Formats.count(cluster.awayCount()) + " away"
                        : note);
    }

    private static String part(long count, String state) {
        return count == 0 ? "" : Formats.count(count) + " " + state;
    }

    private static String joined(String... parts) {
        return Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining(", "));
    }

    private static Figure queue(SlurmOverview slurm) {
        long processors = slurm.nodes().values().stream()
                .mapToLong(SlurmOverview.Node::processors)
                .sum();
        long allocated = slurm.nodes().values().stream()
                .mapToLong(SlurmOverview.Node::allocatedProcessors)
                .sum();
        boolean answers = slurm.failure().isEmpty();
        return new Figure(
                QUEUE,
                "Slurm's queue",
                answers ? Formats.count(slurm.waitingJobs()) : Formats.UNKNOWN,
                !answers ? "no answer" : "waiting",
                answers ? State.NORMAL : State.ALARMING,
                _ -> 0,
                !answers
                        ? PlainText.of(slurm.failure())
                        : processors == 0
                                ? ""
                                : Formats.count(allocated) + " of " + Formats.count(processors) + " CPUs allocated");
    }

    private static String number(double value) {
        return value >= 100 || value == Math.rint(value)
                ? Formats.count(Math.round(value))
                : String.format(Locale.ROOT, "%.1f", value);
    }
}
