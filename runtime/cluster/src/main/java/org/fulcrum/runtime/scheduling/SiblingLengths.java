package org.fulcrum.runtime.scheduling;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Residency;

/**
 * Learns how long children work. Children count as siblings if they have the same program and process group. Not
 * thread-safe.
 */
final class SiblingLengths {
    /** A move costs both nodes about a tenth of this processor time. So a child with less work left stays at home. */
    private static final long PAYING_MILLIS = 1_000;
    /** A child that has worked this many times as long as its sibling is of another kind. */
    private static final int MAX_RATIO = 2;

    private static final int MAX_KINDS = 1_024;

    private final SequencedMap<String, Long> millisByKind = new LinkedHashMap<>();
    private final Map<ProcessKey, Child> watched = new HashMap<>();

    private record Child(String kind, long firstMillis, long usedMillis, long checkedNanos) {}

    /** Returns whether a child will probably end before a move has paid. Watches the child from now on. */
    boolean endsSoon(ProcessKey child, String kind, long usedMillis, long nowNanos) {
        if (watched.size() < Placement.MAX_WAITING) {
            watched.putIfAbsent(child, new Child(kind, usedMillis, usedMillis, nowNanos));
        }
        long length = millisByKind.getOrDefault(kind, 0L);
        return length - usedMillis < PAYING_MILLIS && usedMillis < MAX_RATIO * length;
    }

    boolean isWatching() {
        return !watched.isEmpty();
    }

    /**
     * Checks the watched children. On another node, all of a child's time counts as work.
     *
     * @param residency returns where a child is; empty if it has ended
     * @param usedMillis returns the processor time of a child at home
     */
    void update(
            Function<ProcessKey, Optional<Residency>> residency, ToLongFunction<ProcessKey> usedMillis, long nowNanos) {
        Map.copyOf(watched).forEach((key, child) -> {
            Optional<Residency> place = residency.apply(key);
            long passedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - child.checkedNanos());
            long used = place.equals(Optional.of(Residency.AWAY))
                    ? child.usedMillis() + passedMillis
                    : Math.max(child.usedMillis(), usedMillis.applyAsLong(key));
            watched.remove(key);
            if (place.isEmpty()) {
                millisByKind.putLast(child.kind(), used);
            } else if (used - child.firstMillis() > MAX_RATIO * PAYING_MILLIS) {
                millisByKind.remove(child.kind());
            } else if (used > child.usedMillis() || passedMillis < Steering.AVERAGE_MILLIS) {
                watched.put(
                        key,
                        used > child.usedMillis()
                                ? new Child(child.kind(), child.firstMillis(), used, nowNanos)
                                : child);
            }
        });
        while (millisByKind.size() > MAX_KINDS) {
            millisByKind.pollFirstEntry();
        }
    }
}
