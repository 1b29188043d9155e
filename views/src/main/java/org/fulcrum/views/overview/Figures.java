package org.fulcrum.views.overview;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import org.fulcrum.runtime.api.ClusterSample;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Freshness;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Computes the figures of the local site from a snapshot and the samples of the last hour. */
final class Figures {

    /** The id of the figure that only a site with Slurm has. The archive has no samples of it. */
    static final String QUEUE = "queue";

    /**
     * One figure.
     *
     * @param id name of the figure, for stylesheets and tests
     * @param title what is counted
     * @param value the current value
     * @param detail the total, or the parts of the value
     * @param alarming whether something is gone or has failed
     * @param history returns the value of a sample, for the sparkline
     * @param note a line instead of the sparkline, for a figure without samples
     */
    record Figure(
            String id,
            String title,
            String value,
            String detail,
            boolean alarming,
            ToDoubleFunction<ClusterSample> history,
            String note) {
        Figure(
                String id,
                String title,
                String value,
                String detail,
                boolean alarming,
                ToDoubleFunction<ClusterSample> history) {
            this(id, title, value, detail, alarming, history, "");
        }
    }

    private Figures() {}

    static List<Figure> of(SnapshotIndex cluster, List<ClusterSample> lastHour, RecentMoves recent) {
        List<NodeSnapshot> nodes = cluster.presentNodes();
        long dead = cluster.snapshot().losses().stream()
                .filter(loss -> !loss.back() && !loss.silent())
                .count();
        long notResponding = cluster.snapshot().losses().stream()
                .filter(NodeLoss::isNotResponding)
                .count();
        int unreachable = cluster.unreachablePrograms().size();
        long silent = nodes.stream()
                .filter(node -> Freshness.of(node.ageMillis()) == Freshness.SILENT)
                .count();
        double demand = nodes.stream().mapToDouble(NodeSnapshot::demand).sum();
        double cpus = nodes.stream().mapToDouble(NodeSnapshot::cpuCount).sum();
        long memory = nodes.stream().mapToLong(NodeSnapshot::memoryTotalBytes).sum();
        long used = memory
                - nodes.stream().mapToLong(NodeSnapshot::memoryAvailableBytes).sum();
        int lost = cluster.lostPrograms().size();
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
        int off = cluster.snapshot().off().size();
        List<Figure> figures = new ArrayList<>(List.of(
                new Figure(
                        "nodes",
                        "Nodes present",
                        Formats.count(nodes.size() - silent),
                        "of " + Formats.count(nodes.size() + off + dead + notResponding)
                                + (off == 0 ? "" : ", " + off + " off")
                                + (dead == 0 ? "" : ", " + dead + " dead")
                                + (notResponding == 0 ? "" : ", " + notResponding + " not responding"),
                        dead + notResponding + silent > 0,
                        ClusterSample::nodes),
                new Figure(
                        "processors",
                        "CPUs wanted",
                        number(demand),
                        "of " + number(cpus),
                        false,
                        ClusterSample::demand),
                new Figure(
                        "memory",
                        "Memory used",
                        Formats.bytes(used),
                        "of " + Formats.bytes(memory),
                        false,
                        ClusterSample::memoryUsedBytes),
                new Figure(
                        "programs",
                        "Programs",
                        Formats.count(cluster.runningCount()),
                        (lost == 0 ? "" : Formats.count(lost) + " lost, ")
                                + (unreachable == 0 ? "" : Formats.count(unreachable) + " unreachable, ")
                                + Formats.count(cluster.awayCount()) + " away",
                        lost + unreachable > 0,
                        ClusterSample::programs),
                new Figure(
                        "moves",
                        "Migrations, last hour",
                        lastHour.isEmpty() ? Formats.UNKNOWN : Formats.count(moves),
                        failed == 0 ? "" : "and " + Formats.count(failed) + " failed",
                        false,
                        sample -> sample.moves() - sample.failedMoves())));
        cluster.slurm().overview().map(Figures::queue).ifPresent(figures::add);
        return figures;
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
                !answers,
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
