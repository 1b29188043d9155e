package org.fulcrum.runtime.scheduling;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.log.LogEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves processes to their home nodes, a few at a time. Thread-safe. */
public final class HomeReturns {
    /** Max number of processes that move home at the same time. */
    static final int MAX_IN_FLIGHT = 4;

    /** Min time between two attempts to move the same process home, in milliseconds. */
    static final long RETRY_MILLIS = 3_000;

    private static final Logger LOG = LoggerFactory.getLogger(HomeReturns.class);

    private final MoveOrders moves;
    private final LongSupplier clockMillis;
    private final Map<ProcessKey, Long> retryAtMillis = new HashMap<>();
    private final Set<ProcessKey> moving = new HashSet<>();

    /** Creates the object with a monotonic clock. */
    public HomeReturns(MoveOrders moves, LongSupplier clockMillis) {
        this.moves = moves;
        this.clockMillis = clockMillis;
    }

    /** Orders a move home, unless it is too early for that. The caller repeats the call until the process has left. */
    public synchronized void order(ProcessKey process, MoveCause cause, String reason) {
        long now = clockMillis.getAsLong();
        retryAtMillis.values().removeIf(due -> due <= now);
        if (moving.size() >= MAX_IN_FLIGHT || moving.contains(process) || retryAtMillis.containsKey(process)) {
            return;
        }
        moving.add(process);
        retryAtMillis.put(process, now + RETRY_MILLIS);
        LOG.info(LogEvent.MOVE_DECIDED, "{} {}", process, reason);
        CompletableFuture<?> unusedEnd = moves.move(
                        process, process.home(), MoveOrder.automatic(new MoveOrder.Motive(cause, reason, 0, 0)))
                .whenComplete((result, failed) -> moveEnded(process, result, failed));
    }

    private synchronized void moveEnded(ProcessKey process, @Nullable MoveResult result, @Nullable Throwable failed) {
        moving.remove(process);
        if (!(result instanceof MoveResult.Moved) && !(result instanceof MoveResult.Ended)) {
            String why = result == null ? String.valueOf(failed) : result.describe();
            LOG.warn(LogEvent.MOVE_FAILED, "{} could not move to its home node, will try again: {}", process, why);
        }
    }
}
