package org.fulcrum.runtime.api;

import java.time.Instant;
import java.util.Map;

/**
 * The policy of the cluster, as one member knows it: what nodes may do automatically.
 *
 * @param automation {@code manual}: nodes only recommend moves; {@code partial}: nodes choose the best node for
 *     processes that start; {@code full}: nodes also move running processes
 * @param aggressiveness how small a gain is enough for an automatic move, from 1 (only large gains) to 5 (every gain)
 * @param settings values that have been set, by name, in the order in which they are applied
 * @param version number that rises with every change of the policy; 0 before the first change
 * @param changedBy user and node that made the latest change; empty at version 0
 * @param since time of the latest change, measured by the clock of the node that made the change
 */
public record PolicySnapshot(
        String automation,
        int aggressiveness,
        Map<String, String> settings,
        long version,
        String changedBy,
        Instant since) {
    /**
     * Copies the map and keeps its order. Reduces the time to whole milliseconds, because messages between nodes carry
     * only these.
     */
    public PolicySnapshot {
        settings = java.util.Collections.unmodifiableMap(new java.util.LinkedHashMap<>(settings));
        since = Instant.ofEpochMilli(since.toEpochMilli());
    }
}
