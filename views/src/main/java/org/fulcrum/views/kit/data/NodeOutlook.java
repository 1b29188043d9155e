package org.fulcrum.views.kit.data;

import java.util.Optional;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.balancing.LoadOutlook;

/**
 * Where the load of a node is heading.
 *
 * @param memoryPerSecond growth of the used part of the memory; 0 while it is steady
 * @param answer what the node would do next; empty unless the node is near a limit, and has answered
 */
public record NodeOutlook(double memoryPerSecond, Optional<LoadOutlook> answer) {
    /** The outlook of a steady node. */
    public static final NodeOutlook NONE = new NodeOutlook(0, Optional.empty());

    /** Time for which the console extends the trend, in seconds. */
    public static final double HORIZON_SECONDS = 60;

    /** The value of {@code memoryThreshold} unless the policy sets it. */
    public static final double DEFAULT_THRESHOLD = 0.9;

    /** Distance from the threshold at which a steady node counts as near it. */
    private static final double NEAR = 0.05;

    /** Wanted CPUs per CPU from which a node counts as overloaded. */
    private static final double OVERLOAD = 1.5;

    /** Returns the used part of the memory above which nodes send programs away. */
    public static double threshold(ClusterSnapshot snapshot) {
        String set = snapshot.policy().settings().get("memoryThreshold");
        return set == null ? DEFAULT_THRESHOLD : Double.parseDouble(set);
    }

    /** Returns whether a node wants far more CPUs than it has, both now and as the mean of the last minute. */
    public static boolean isOverloaded(NodeSnapshot node) {
        return node.cpuCount() > 0
                && Math.min(node.demand(), node.load()) >= Math.max(OVERLOAD * node.cpuCount(), node.cpuCount() + 0.5);
    }

    /** Returns the used part of the memory after {@link #HORIZON_SECONDS}, if the trend lasts. */
    public double expectedUse(NodeSnapshot node) {
        return Math.clamp(node.memoryUsedFraction() + HORIZON_SECONDS * memoryPerSecond, 0, 1);
    }

    /** Returns whether the memory of a node is near the threshold, or will reach it within the horizon. */
    public boolean nearsThreshold(NodeSnapshot node, double threshold) {
        return node.memoryUsedFraction() >= threshold - NEAR || expectedUse(node) >= threshold;
    }

    /** Returns the process that leaves first for memory with its target, such as {@code mesh, to n3}. */
    public Optional<String> nextToLeave(ClusterSnapshot snapshot) {
        return answer.flatMap(known -> ProcessKey.parse(known.nextToLeave(), "")
                .flatMap(snapshot::process)
                .map(process ->
                        (process.command().isBlank() ? process.key().toString() : Formats.job("", process.command()))
                                + ", to " + PlainText.of(known.target())));
    }
}
