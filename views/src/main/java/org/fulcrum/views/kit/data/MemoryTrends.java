package org.fulcrum.views.kit.data;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeSnapshot;

/** Derives the growth of each node's memory from successive snapshots. Not thread-safe. */
final class MemoryTrends {
    private static final long STEP_MILLIS = 2_000;

    /** Number of steps that a trend covers. */
    private static final int STEPS = 4;

    /** A slower change is noise, as a part of the memory per second. */
    private static final double MIN_RATE = 2e-4;

    private record Sample(long millis, Map<String, Double> useByNode) {}

    private final List<Sample> samples = new ArrayList<>();
    private Map<String, Double> trends = Map.of();

    /** Returns the growth per second of the nodes whose memory is not steady. */
    Map<String, Double> update(ClusterSnapshot snapshot) {
        long now = snapshot.takenAt().toEpochMilli();
        if (!samples.isEmpty() && Math.abs(now - samples.getLast().millis) < STEP_MILLIS) {
            return trends;
        }
        samples.add(new Sample(
                now,
                snapshot.nodes().stream()
                        .collect(Collectors.toMap(NodeSnapshot::name, NodeSnapshot::memoryUsedFraction, (a, _) -> a))));
        if (samples.size() > STEPS + 1) {
            samples.removeFirst();
        }
        trends = samples.size() <= STEPS
                ? Map.of()
                : samples.getLast().useByNode.keySet().stream()
                        .map(node -> Map.entry(node, rateOf(node)))
                        .filter(rate -> Math.abs(rate.getValue()) >= MIN_RATE)
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        return trends;
    }

    /** The slower half of the period counts, so a program that starts or arrives is no trend. */
    private double rateOf(String node) {
        double earlier = rate(node, samples.getFirst(), samples.get(STEPS / 2));
        double later = rate(node, samples.get(STEPS / 2), samples.getLast());
        return earlier * later > 0 ? Math.copySign(Math.min(Math.abs(earlier), Math.abs(later)), later) : 0;
    }

    private static double rate(String node, Sample from, Sample to) {
        return (to.useByNode.getOrDefault(node, Double.NaN) - from.useByNode.getOrDefault(node, Double.NaN))
                * 1e3
                / (to.millis - from.millis);
    }
}
