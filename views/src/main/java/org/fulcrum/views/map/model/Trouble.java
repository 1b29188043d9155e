package org.fulcrum.views.map.model;

import java.util.Optional;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.views.kit.LoadBar;
import org.fulcrum.views.kit.data.Freshness;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** The kinds of trouble of a node, the worst first. Tiles are sorted in this order. */
public enum Trouble {
    /** The node has died. */
    DEAD,
    /** The node is missing in the group, but is not known to be dead. */
    NOT_RESPONDING,
    /** The node runs again, but nobody has dismissed its losses. */
    LOSSES,
    /** The node sends no news. */
    SILENT,
    /** Programs wait for memory, or almost no memory is left. */
    MEMORY,
    /** Programs want more processors than the node has. */
    CROWDED,
    /** Nothing is wrong. */
    NONE,
    /** The node is off for maintenance, which is no trouble either. */
    OFF;

    /** Part of the time in which programs wait for memory, from which a node has trouble. */
    public static final double HIGH_STALL = 0.1;

    private static final double FULL_MEMORY = 0.95;

    /** Returns the worst trouble of a node. */
    public static Trouble of(NodeSnapshot node, SnapshotIndex cluster) {
        return cluster.off(node.name()).isPresent() ? OFF : of(node, cluster.loss(node.name()));
    }

    /** Returns the worst trouble of a node that is not off. */
    public static Trouble of(NodeSnapshot node, Optional<NodeLoss> loss) {
        if (loss.isPresent()) {
            if (loss.get().isNotResponding()) {
                return NOT_RESPONDING;
            }
            return loss.get().back() ? LOSSES : DEAD;
        }
        if (Freshness.of(node.ageMillis()) == Freshness.SILENT) {
            return SILENT;
        }
        if (lacksMemory(node)) {
            return MEMORY;
        }
        return node.demandPerCpu() >= LoadBar.CROWDED ? CROWDED : NONE;
    }

    /**
     * Returns the part of the time in which programs wait for memory. A stall counts at once, and fades within about 10
     * s.
     */
    public static double stall(NodeSnapshot node) {
        return Math.max(node.memoryPressurePercent() / 100, node.memoryStall());
    }

    /** Returns whether programs wait for memory on a node, or almost no memory is left. */
    public static boolean lacksMemory(NodeSnapshot node) {
        return stall(node) >= HIGH_STALL || node.memoryUsedFraction() >= FULL_MEMORY;
    }
}
