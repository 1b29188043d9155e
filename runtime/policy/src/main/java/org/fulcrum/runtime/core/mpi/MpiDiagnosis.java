package org.fulcrum.runtime.core.mpi;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.runtime.api.mpi.RankSample;
import org.fulcrum.runtime.api.mpi.RankTimes;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.core.balance.LoadText;

/** Describes for people what limits a job. */
final class MpiDiagnosis {
    /** Number of samples whose mean a diagnosis shows. */
    static final int SAMPLES = 5;

    /** A rank counts as one of the slowest if it waits at most this part of the time longer than the slowest. */
    private static final double SIMILAR_WAITING = 0.1;

    /** A link is named if it is busy for this part of the time. */
    private static final double BUSY_LINK = 0.25;

    private static final int MAX_NAMES = 4;

    private final JobModel job;

    MpiDiagnosis(JobModel job) {
        this.job = job;
    }

    MpiJobStatus status(String decision, List<MpiJobStatus.Outcome> plans, double predictedSpeedup) {
        List<RankSample> slowestFirst = job.profile.ranks().stream()
                .sorted(Comparator.comparingDouble(rank -> rank.times().waiting()))
                .toList();
        List<MpiJobStatus.NodeUse> nodes = nodes();
        List<String> limits = new ArrayList<>(List.of(waiting(slowestFirst)));
        nodes.stream()
                .filter(node -> node.ranks() + node.otherLoad() > Math.ceil(node.cores()))
                .limit(MAX_NAMES)
                .forEach(node -> limits.add(crowding(node)));
        nodes.stream()
                .filter(node -> node.linkUse() >= BUSY_LINK)
                .limit(MAX_NAMES)
                .forEach(node -> limits.add(busyLink(node)));
        List<MpiJobStatus.Rank> ranks = slowestFirst.stream()
                .map(rank -> new MpiJobStatus.Rank(rank.rank(), rank.process(), rank.node(), rank.times()))
                .toList();
        return new MpiJobStatus(job.size(), limits, decision, ranks, nodes, plans, links(), predictedSpeedup);
    }

    private List<MpiJobStatus.Link> links() {
        Map<List<String>, Double> traffic = new LinkedHashMap<>();
        for (RankSample from : job.profile.ranks()) {
            for (RankSample.Peer peer : from.peers()) {
                String to = peer.rank() < job.size() ? job.rank(peer.rank()).node() : from.node();
                if (!to.equals(from.node())) {
                    traffic.merge(Stream.of(from.node(), to).sorted().toList(), peer.bytes(), Double::sum);
                }
            }
        }
        return traffic.entrySet().stream()
                .map(pair -> new MpiJobStatus.Link(
                        pair.getKey().getFirst(), pair.getKey().getLast(), pair.getValue()))
                .sorted(Comparator.comparingDouble(MpiJobStatus.Link::bytesPerSecond)
                        .reversed())
                .limit(MpiJobStatus.MAX_ROWS)
                .toList();
    }

    /** Describes the slowest node, as the cause of a plan. */
    String situation() {
        MpiJobStatus.NodeUse slowest = nodes().getFirst();
        if (slowest.linkUse() >= BUSY_LINK) {
            return String.format(
                    Locale.ROOT,
                    "the link of %s was busy for %.0f %% of the time",
                    slowest.node(),
                    100 * slowest.linkUse());
        }
        return slowest.node() + " was its slowest node, with " + slowest.ranks()
                + (slowest.ranks() == 1 ? " rank" : " ranks")
                + (slowest.otherLoad() > 0 ? " and other busy programs" : "") + " on " + LoadText.cpus(slowest.cores());
    }

    private List<MpiJobStatus.NodeUse> nodes() {
        RankMapping mapping = new RankMapping(job, job.current);
        Map<String, Double> traffic = job.profile.linkTraffic();
        return IntStream.range(0, job.nodes.size())
                .filter(index -> mapping.ranksOn(index).length > 0)
                .boxed()
                .sorted(Comparator.comparingDouble(index -> -mapping.seconds(index)))
                .limit(MpiJobStatus.MAX_ROWS)
                .map(index -> {
                    PlanNode node = job.nodes.get(index);
                    double bytes = traffic.getOrDefault(node.name(), 0.0);
                    return new MpiJobStatus.NodeUse(
                            node.name(),
                            mapping.ranksOn(index).length,
                            node.cores(),
                            node.otherLoad(),
                            bytes,
                            Math.min(1, bytes / node.linkSpeed()));
                })
                .toList();
    }

    private static String waiting(List<RankSample> slowestFirst) {
        double limit = slowestFirst.getFirst().times().waiting() + SIMILAR_WAITING;
        int count = (int) slowestFirst.stream()
                .filter(rank -> rank.times().waiting() <= limit)
                .count();
        List<RankSample> slowest = slowestFirst.subList(0, count);
        if (count == slowestFirst.size()) {
            return String.format(
                    Locale.ROOT,
                    "All ranks wait about equally long, for %.0f %% of the time.",
                    percentWaiting(slowest));
        }
        return String.format(
                Locale.ROOT,
                "%s %s slowest, waiting for %.0f %% of the time. The others wait for %.0f %%.",
                names(slowest),
                count == 1 ? "is" : "are",
                percentWaiting(slowest),
                percentWaiting(slowestFirst.subList(count, slowestFirst.size())));
    }

    private static double percentWaiting(List<RankSample> ranks) {
        double sum = ranks.stream()
                .map(RankSample::times)
                .mapToDouble(RankTimes::waiting)
                .sum();
        return 100 * sum / ranks.size();
    }

    private static String crowding(MpiJobStatus.NodeUse node) {
        return String.format(
                Locale.ROOT,
                "%s has %.1f CPUs for %d %s%s.",
                node.node(),
                node.cores(),
                node.ranks(),
                node.ranks() == 1 ? "rank" : "ranks",
                node.otherLoad() > 0
                        ? String.format(Locale.ROOT, " and for other programs, which want %.1f", node.otherLoad())
                        : "");
    }

    private static String busyLink(MpiJobStatus.NodeUse node) {
        return String.format(
                Locale.ROOT,
                "The link of %s is busy for %.0f %% of the time, with %s per second.",
                node.node(),
                100 * node.linkUse(),
                ByteSize.of((long) node.linkBytesPerSecond()));
    }

    private static String names(List<RankSample> ranks) {
        String first = ranks.stream()
                .sorted(Comparator.comparingInt(RankSample::rank))
                .limit(MAX_NAMES)
                .map(rank -> rank.rank() + " on " + rank.node())
                .collect(Collectors.joining(", "));
        return (ranks.size() == 1 ? "Rank " : "Ranks ")
                + first
                + (ranks.size() > MAX_NAMES ? " and " + (ranks.size() - MAX_NAMES) + " more" : "");
    }

    /** Returns a sentence about ranks that may not migrate. */
    static String staying(List<RankSample> ranks) {
        RankSample first = ranks.getFirst();
        String others = ranks.size() > 1 ? ", like " + (ranks.size() - 1) + " more" : "";
        return "Rank " + first.rank() + " must stay" + others + ": " + first.stayReason() + ".";
    }

    /** Returns the first half of a sentence about a plan. */
    static String promise(MpiPlan plan) {
        int count = plan.migrations().size();
        return String.format(
                Locale.ROOT,
                "Migrating %d %s would make the job %.2f times as fast",
                count,
                count == 1 ? "rank" : "ranks",
                plan.speedup());
    }
}
