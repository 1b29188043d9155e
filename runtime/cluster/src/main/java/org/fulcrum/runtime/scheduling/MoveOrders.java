package org.fulcrum.runtime.scheduling;

import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Verdict;

/**
 * Orders moves of processes that run on this node, with root's permissions. The home node of a process can be this node
 * or any other.
 */
public interface MoveOrders {
    /** Orders a move. The future fails with an OperatorException if the home node of the process cannot be asked. */
    CompletableFuture<MoveResult> move(ProcessKey process, String node, MoveOrder order);

    /**
     * Asks whether a process could move to a node. The future fails with an OperatorException if the home node of the
     * process cannot be asked.
     */
    CompletableFuture<Verdict> explain(ProcessKey process, String node);
}
