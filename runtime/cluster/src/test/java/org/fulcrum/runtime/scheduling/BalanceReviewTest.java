package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.balancing.Gain;
import org.fulcrum.runtime.api.balancing.NodeLoad;
import org.fulcrum.runtime.api.balancing.PromisedGain;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.ScriptedEngine;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.security.Caller;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The process n1:7 did 0.5 s of work per second on its old node, and migrates home. */
class BalanceReviewTest {
    private final RecordedLedger ledger = new RecordedLedger();
    private long nowMillis;
    private List<MemberTable.Row<NodeReport>> rows = List.of();
    private final BalanceReview review = new BalanceReview(
            new BalanceInputs(
                    "n1",
                    () -> rows,
                    () -> Parameters.DEFAULT,
                    new PartnerSites("a", List.of(), false, () -> PartnerSites.Orders.NONE),
                    new PeerEstimates(() -> nowMillis)),
            ledger,
            () -> nowMillis);

    private void migrate(MoveOrder order) {
        MoveCost cost = new MoveCost("n2", "n1", 0, 100, 40);
        Activity move = new Activity(
                1,
                new ProcessKey("n1", 7),
                "n2",
                "n1",
                MovePhase.DONE,
                0,
                0,
                0,
                Optional.of(new MoveResult.Moved(cost)),
                "");
        review.moveEnded(
                new Engine.EndedMove(move, order, ScriptedEngine.process("n1", 7, 5, "n1", Optional.of(cost)), false));
    }

    private static MoveOrder order(MoveCause cause) {
        PromisedGain promise = new PromisedGain(1.8, 0.5, List.of(new NodeLoad("n1", 0, 0)), List.of());
        return MoveOrder.automatic(new MoveOrder.Motive(cause, "why", 1, 1, Optional.of(promise)));
    }

    private void run(long seconds, double cpuPercent) {
        NodeReport own = Reports.node("n1")
                .reading(new NodeReading(2, 2000, 1, 1, 1, 8, 4, 0, 0, 0, 0))
                .homes(
                        cpuPercent < 0
                                ? List.of()
                                : List.of(Reports.home("n1", 7)
                                        .cpuPercent(cpuPercent)
                                        .build()))
                .build();
        rows = List.of(new MemberTable.Row<>("n1", own, 0));
        for (long second = 0; second < seconds; second++) {
            nowMillis += 1_000;
            review.update(own);
        }
    }

    @ParameterizedTest
    @CsvSource({"LOAD, 100, 2.00, 20, 0", "MEMORY, 25, 0.50, 0, 10", "PRIORITY, 25, 0.50, 0, 0"})
    void measuredSpeedCountsUntilTheProcessEnds(
            MoveCause cause, double cpuPercent, String speedup, double saved, double lost) {
        migrate(order(cause));
        assertEquals(
                "Promised 1.80 times the speed; not measured yet.",
                ledger.decisions.getLast().describeGain());
        run(20, cpuPercent);
        run(20, -1);

        assertEquals(
                "Promised 1.80 times the speed; measured " + speedup + ".",
                ledger.decisions.getLast().describeGain());
        assertEquals(
                cause == MoveCause.MEMORY ? "Memory in use: n1 0 % → 50 %." : "CPUs wanted: n1 0.0 → 1.0.",
                ledger.decisions.getLast().describeLoads());
        assertEquals(
                List.of(saved, lost, 0.04),
                Stream.of(Gain.RUN_TIME_SAVED, Gain.RUN_TIME_LOST, Gain.PAUSES)
                        .map(gain -> ledger.totals.getOrDefault(gain, 0.0))
                        .toList());
    }

    @Test
    void creditEndsAtTheNextMigrationAndAfterAnHour() {
        migrate(order(MoveCause.LOAD));
        run(10, 100);
        migrate(MoveOrder.PLAIN);
        run(10, 100);
        assertEquals(10, ledger.totals.get(Gain.RUN_TIME_SAVED));

        migrate(order(MoveCause.LOAD));
        run(7_200, 100);
        assertEquals(3_610, ledger.totals.get(Gain.RUN_TIME_SAVED));
    }

    @Test
    void onlyDaemonsCanClaimAGain() {
        migrate(order(MoveCause.LOAD).withAskedBy("ann@n1"));
        run(10, 100);

        assertEquals(List.of(), ledger.decisions);

        migrate(order(MoveCause.PRIORITY).withAskedBy("b/" + Caller.RUNTIME + "@n3"));
        assertEquals(1, ledger.decisions.size());
    }
}
