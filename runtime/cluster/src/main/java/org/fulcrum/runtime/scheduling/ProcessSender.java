package org.fulcrum.runtime.scheduling;

import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.core.balance.ProcessView;

/**
 * Orders the automatic moves of a node. A process counts as load of its target as soon as its move begins. Thread-safe.
 *
 * @param moves orders the moves
 * @param estimates stores which processes are on their way to other nodes
 */
public record ProcessSender(MoveOrders moves, PeerEstimates estimates) {
    /** Orders the move of a process to a node. The estimates are up to date when the returned future is complete. */
    CompletableFuture<MoveResult> send(ProcessView process, String to, MoveOrder.Motive motive, MoveTiming timing) {
        estimates.sending(to, process);
        return moves.move(
                        NodeViews.processKey(process.id()),
                        to,
                        MoveOrder.automatic(motive).withTiming(timing))
                .whenComplete((result, failed) -> {
                    if (result instanceof MoveResult.Moved) {
                        estimates.sent(to, process);
                    } else {
                        estimates.notSent(process.id());
                    }
                });
    }
}
