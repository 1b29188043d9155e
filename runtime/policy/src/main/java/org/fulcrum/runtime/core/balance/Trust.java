package org.fulcrum.runtime.core.balance;

import java.util.HashMap;
import java.util.Map;

/**
 * Stores how reliable the reports of other nodes were, as a number from {@value #MIN_TRUST} to 1 per node. If a process
 * runs slower on a node than the node's report promised, the trust in that node falls, at most by half each time. Kept
 * promises and time restore the trust. In decisions, the load of a node is divided by the trust in the node. Not
 * thread-safe. The table has one entry per node that was ever judged.
 */
public final class Trust {
    /** Min trust. A node with this trust is still used if no other node is available, so the node can regain trust. */
    public static final double MIN_TRUST = 0.05;

    /** Time in which lost trust recovers by half, in milliseconds. */
    public static final long HALF_LIFE_MILLIS = 600_000;

    /** Min ratio of observed to promised pace at which a promise counts as kept. */
    private static final double MIN_PACE_RATIO = 0.8;

    private final Map<String, Rating> ratings = new HashMap<>();

    private record Rating(double trust, long atMillis) {}

    /** Updates the trust in a node after a process there ran at pace {@code observed} instead of {@code promised}. */
    public void addObservation(String node, double promised, double observed, long nowMillis) {
        if (!(promised > 0) || !(observed >= 0)) {
            return;
        }
        double before = of(node, nowMillis);
        double kept = Math.min(1, observed / promised);
        double after = kept >= MIN_PACE_RATIO ? Math.min(1, before * 1.5) : before * Math.max(0.5, kept);
        ratings.put(node, new Rating(Math.max(MIN_TRUST, after), nowMillis));
    }

    /** Returns the trust in a node, from {@value #MIN_TRUST} to 1. */
    public double of(String node, long nowMillis) {
        Rating judged = ratings.get(node);
        if (judged == null) {
            return 1;
        }
        double passed = Math.max(0, nowMillis - judged.atMillis);
        return 1 - (1 - judged.trust) * Math.pow(0.5, passed / HALF_LIFE_MILLIS);
    }

    /** Returns the data about a node with its load increased according to the trust in the node. */
    public KnownNode corrected(KnownNode known, long nowMillis) {
        double trust = ratings.isEmpty() ? 1 : of(known.node().name(), nowMillis);
        if (trust > 0.99 || !known.node().canRunProcesses()) {
            return known;
        }
        NodeView n = known.node();
        double load = Math.max(n.load(), n.cores()) / trust;
        return new KnownNode(n.withLoad(load), known.ageMillis(), known.bytesPerSecond());
    }
}
