package org.fulcrum.runtime.node.operator;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Reason;

/**
 * Stores which processes people have moved. For 10 minutes after such a move, nodes may not move the process only to
 * make it faster. Moves for another reason are still allowed, for example when a node runs out of memory or is drained.
 * Thread-safe.
 */
final class ManualMoveHold {
    /** Time for which a move by a person blocks automatic moves for speed, milliseconds. */
    static final long BLOCK_MILLIS = 600_000;

    private final Map<ProcessKey, Long> orderedAtNanos = new HashMap<>();

    /** Stores the time of an order if a person has given the order. */
    synchronized void storeOrder(ProcessKey process, MoveOrder order) {
        long now = System.nanoTime();
        orderedAtNanos.values().removeIf(at -> now - at > TimeUnit.MILLISECONDS.toNanos(BLOCK_MILLIS));
        if (order.motive().isEmpty()) {
            orderedAtNanos.put(process, now);
        }
    }

    /** Returns why an order must not be carried out now; empty when the order is allowed. */
    synchronized Optional<Reason> refusal(ProcessKey process, MoveOrder order) {
        Long orderedAt = orderedAtNanos.get(process);
        if (orderedAt == null || !order.cause().isForSpeed()) {
            return Optional.empty();
        }
        long ageMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - orderedAt);
        return ageMillis > BLOCK_MILLIS
                ? Optional.empty()
                : Optional.of(Reason.blocker(
                        "held",
                        "a person moved the process %d s ago; this blocks automatic migrations for speed for %d min"
                                .formatted(ageMillis / 1000, BLOCK_MILLIS / 60_000)));
    }
}
