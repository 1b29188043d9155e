package org.fulcrum.runtime.scheduling;

import java.util.LinkedHashMap;
import java.util.Map;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.core.balance.Pace;

/**
 * Stores how fast moves from this node to each other node transferred memory. The duration of the next move is
 * estimated from these values. Not thread-safe.
 */
final class Throughput {
    /**
     * Assumed throughput to a node before the first measured move, in bytes per second. Two busy nodes reach this value
     * over a link of 10 Gbit/s.
     */
    static final double ASSUMED_BYTES_PER_SECOND = 400e6;

    /**
     * Min memory of a move whose throughput is measured, in bytes. In smaller moves, the transfer takes only a small
     * part of the time.
     */
    static final long MIN_BYTES = 32L << 20;

    /**
     * Min part of a measured move in which the process is frozen. On a crowded node, each step of a move is slow, also
     * before the freeze. Such a move would make a fast link seem 30 times slower.
     */
    private static final double MIN_FROZEN_PART = 0.8;

    /** Min memory of a move that is measured although its process ran meanwhile. Its transfer outweighs all steps. */
    static final long MIN_LIVE_BYTES = 256L << 20;

    /** Max number of stored nodes. If there are more, the least recently used node is removed. */
    static final int MAX_NODES = 1024;

    /**
     * Weight of the latest move in the average. The weight is below 1, so a single delayed move changes the average
     * only partly.
     */
    private static final double WEIGHT = 0.4;

    private static final double MIN_MILLIS = 1;
    private static final int INITIAL_CAPACITY = 16;

    private final Map<String, Double> byNode = new LinkedHashMap<>(INITIAL_CAPACITY, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Double> eldest) {
            return size() > MAX_NODES;
        }
    };

    /** Updates the throughput after a move has ended. */
    void addMeasurement(MoveCost cost) {
        boolean isFrozen = cost.frozenMillis() >= MIN_FROZEN_PART * cost.totalMillis();
        if (cost.bytes() < (isFrozen ? MIN_BYTES : MIN_LIVE_BYTES)) {
            return;
        }
        double millis = Math.max(MIN_MILLIS, cost.totalMillis() - Pace.FIXED_MOVE_SECONDS * 1e3);
        double bytesPerSecond = cost.bytes() / millis * 1e3;
        byNode.merge(cost.to(), bytesPerSecond, (before, now) -> before + WEIGHT * (now - before));
    }

    /** Returns the throughput to a node, in bytes per second. */
    double to(String node) {
        return byNode.getOrDefault(node, ASSUMED_BYTES_PER_SECOND);
    }
}
