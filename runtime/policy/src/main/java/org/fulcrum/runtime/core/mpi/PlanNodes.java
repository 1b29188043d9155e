package org.fulcrum.runtime.core.mpi;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.mpi.RankSample;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.Parameters;

/** Chooses the nodes for the plan of a job, and removes measurement errors from their figures. */
final class PlanNodes {
    /** Max number of nodes without a rank in one plan. */
    private static final int MAX_FURTHER_NODES = 128;

    /** A smaller demand, in CPUs, is that of the daemon, the launcher and the kernel. */
    private static final double MIN_OTHER_LOAD = 0.35;

    /** Speeds that differ by a smaller part count as equal. */
    private static final double SPEED_ERROR = 0.15;

    /** Max believed speed of a node, as a multiple of the speed of the job's nodes. */
    private static final double MAX_SPEED_RATIO = 8;

    private PlanNodes() {}

    /** Returns the nodes of the job and the best further nodes. Returns empty if a node of the job is not known. */
    static Optional<List<PlanNode>> of(
            JobProfile job, List<KnownNode> cluster, ToDoubleFunction<String> linkSpeeds, Parameters parameters) {
        Map<String, List<RankSample>> ranks = job.ranksByNode();
        Map<Boolean, List<KnownNode>> byUse = cluster.stream()
                .filter(known -> isUsable(known.node()))
                .collect(Collectors.partitioningBy(
                        known -> ranks.containsKey(known.node().name())));
        List<KnownNode> used = byUse.getOrDefault(true, List.of());
        if (used.size() < ranks.size()) {
            return Optional.empty();
        }
        double usualSpeed = used.stream()
                .map(KnownNode::node)
                .mapToDouble(NodeView::speed)
                .average()
                .orElse(1);
        Function<KnownNode, PlanNode> convert = known -> {
            NodeView node = known.node();
            List<RankSample> own = ranks.getOrDefault(node.name(), List.of());
            double otherLoad = own.isEmpty()
                    ? node.load() - node.foreignLoad()
                    : own.getFirst().otherLoad();
            boolean isUsual = Math.abs(node.speed() / usualSpeed - 1) <= SPEED_ERROR;
            return new PlanNode(
                    node.name(),
                    node.cores(),
                    isUsual ? usualSpeed : Math.min(node.speed(), MAX_SPEED_RATIO * usualSpeed),
                    withoutSystemLoad(otherLoad),
                    roomBytes(known, parameters),
                    linkSpeeds.applyAsDouble(node.name()),
                    parameters.limits().limited(Math.max(1, known.bytesPerSecond())));
        };
        Stream<PlanNode> further = byUse.getOrDefault(false, List.of()).stream()
                .map(convert)
                .filter(node -> node.roomBytes() > 0)
                .sorted(Comparator.comparingDouble(PlanNode::capacity).reversed())
                .limit(Math.min(MAX_FURTHER_NODES, job.ranks().size()));
        return Optional.of(Stream.concat(used.stream().map(convert), further).toList());
    }

    /**
     * Returns the nodes with the other load that the ranks have measured. A node without ranks keeps its figure,
     * because its report may still count a rank that has left.
     */
    static List<PlanNode> withOtherLoadsOf(JobProfile job, List<PlanNode> nodes) {
        Map<String, Double> loads = new HashMap<>();
        job.ranks().forEach(rank -> loads.putIfAbsent(rank.node(), withoutSystemLoad(rank.otherLoad())));
        return nodes.stream()
                .map(node -> node.withOtherLoad(loads.getOrDefault(node.name(), node.otherLoad())))
                .toList();
    }

    private static double withoutSystemLoad(double otherLoad) {
        return otherLoad < MIN_OTHER_LOAD ? 0 : otherLoad;
    }

    private static boolean isUsable(NodeView node) {
        return node.canRunProcesses() && Double.isFinite(node.cores() + node.speed() + node.load());
    }

    private static double roomBytes(KnownNode known, Parameters parameters) {
        NodeView node = known.node();
        boolean accepts = node.availability() == Availability.OPEN
                && known.ageMillis() <= parameters.freshMillis()
                && node.memoryStall() <= parameters.memoryStall();
        return accepts ? parameters.room() * node.memoryTotalBytes() - node.memoryUsedBytes() : -1;
    }
}
