package org.fulcrum.runtime.scheduling;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.cluster.request.NodeRequests;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.security.Caller;

/**
 * Orders the moves that this node decides automatically, with root's permissions. This node's own processes are moved
 * by its engine. For guests, the order goes to their home node.
 *
 * @param estimates stores how fast each move transferred memory
 */
public record RootMoveOrders(String self, Engine engine, NodeRequests requests, PeerEstimates estimates)
        implements MoveOrders {

    @Override
    public CompletableFuture<MoveResult> move(ProcessKey process, String node, MoveOrder order) {
        CompletableFuture<MoveResult> end = process.home().equals(self)
                ? engine.move(process.pid(), node, order)
                : requests.send(
                        process.home(),
                        new ProcessRequest.MigrateProcess(process.pid(), Destination.parse(node), order),
                        Caller.runtimeOf(self));
        return end.whenComplete((result, failed) -> {
            if (result instanceof MoveResult.Moved moved) {
                estimates.addMeasurement(moved.cost());
            }
        });
    }

    @Override
    public CompletableFuture<Verdict> explain(ProcessKey process, String node) {
        if (!process.home().equals(self)) {
            return requests.send(
                    process.home(),
                    new ProcessRequest.ExplainProcess(process.pid(), Optional.of(Destination.parse(node))),
                    Caller.runtimeOf(self));
        }
        try {
            return CompletableFuture.completedFuture(engine.explain(process.pid(), Optional.of(node), false));
        } catch (OperatorException gone) {
            return CompletableFuture.failedFuture(gone);
        }
    }
}
