package org.fulcrum.runtime.scheduling;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.mpi.RankSample;
import org.fulcrum.runtime.core.mpi.MpiPlan;
import org.fulcrum.runtime.log.LogEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Orders the migrations of an MPI plan. */
record PlanExecution(BalanceInputs inputs, MoveOrders moves) {
    private static final Logger LOG = LoggerFactory.getLogger(PlanExecution.class);

    /**
     * Starts the migrations, and returns those that have succeeded. Each node sends at most as many ranks at once as
     * the policy allows.
     */
    CompletableFuture<List<MpiPlan.Migration>> start(MpiPlan plan, String reason) {
        int lanes = inputs.parameters().get().movesInFlight();
        List<MpiPlan.Migration> done = Collections.synchronizedList(new ArrayList<>());
        Map<String, Integer> counts = new HashMap<>();
        Map<String, CompletableFuture<Void>> lastOfLane = new HashMap<>();
        for (MpiPlan.Migration migration : plan.migrations()) {
            String from = migration.rank().node();
            String lane = from + "/" + counts.merge(from, 1, Integer::sum) % lanes;
            lastOfLane.put(
                    lane,
                    lastOfLane
                            .getOrDefault(lane, CompletableFuture.completedFuture(null))
                            .thenCompose(_ -> migrate(migration, reason))
                            .handle((result, failed) -> {
                                if (hasMoved(migration, result, failed)) {
                                    done.add(migration);
                                }
                                return null;
                            }));
        }
        return CompletableFuture.allOf(lastOfLane.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> List.copyOf(done));
    }

    /** This node may be the target. With {@link ProcessSender}, it would count the rank twice, and refuse it. */
    private CompletableFuture<MoveResult> migrate(MpiPlan.Migration migration, String reason) {
        RankSample rank = migration.rank();
        LOG.info(LogEvent.MOVE_DECIDED, "moving {} to {}: it {}", rank.process(), migration.to(), reason);
        MoveOrder.Motive motive = new MoveOrder.Motive(MoveCause.LOAD, reason, migration.pace(), rank.demand());
        return moves.move(
                NodeViews.processKey(rank.process()),
                migration.to(),
                MoveOrder.automatic(motive).withTiming(inputs.timingFor(rank.bytes(), migration.to())));
    }

    private boolean hasMoved(MpiPlan.Migration migration, @Nullable MoveResult result, @Nullable Throwable failed) {
        if (result instanceof MoveResult.Moved) {
            return true;
        }
        String process = migration.rank().process();
        String why = result == null ? String.valueOf(failed) : result.describe();
        LOG.info(
                LogEvent.MOVE_DECIDED,
                "{} stays on {}: {}",
                process,
                migration.rank().node(),
                why);
        inputs.estimates().addFailure(process, migration.to(), result, failed);
        return false;
    }
}
