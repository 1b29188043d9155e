package org.fulcrum.runtime.api.balancing;

import java.util.List;

/**
 * The promise of the node that has decided a migration.
 *
 * @param speedup the promised factor for the speed of the program
 * @param speed the work that the program did per second before; 0 if that was not measured
 * @param loads the loads of the source and the target before the migration
 * @param details the figures of the algorithm, for people
 */
public record PromisedGain(double speedup, double speed, List<NodeLoad> loads, List<String> details) {
    /** Max number of loads, and of details. */
    public static final int MAX_ITEMS = 6;

    private static final int MAX_CHARS = 400;

    /** Shortens the lists and texts, which may come from another site. */
    public PromisedGain {
        speedup = Double.isFinite(speedup) ? speedup : 0;
        loads = loads.stream().limit(MAX_ITEMS).toList();
        details = details.stream()
                .limit(MAX_ITEMS)
                .map(text -> text.substring(0, Math.min(MAX_CHARS, text.length())))
                .toList();
    }
}
