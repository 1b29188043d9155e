package org.fulcrum.runtime.core.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TrustTest {
    private static final KnownNode IDLE = new KnownNode(Clusters.node("n", 4, 1, 0, 1000, 0), 0, 1);

    @Test
    void brokenPromisesLowerTrustAndTimeRestoresIt() {
        Trust trust = new Trust();
        for (int i = 0; i < 20; i++) {
            trust.addObservation("n", 1, 0.1, i);
        }
        assertEquals(Trust.MIN_TRUST, trust.of("n", 20), 0.001);
        assertEquals(4 / Trust.MIN_TRUST, trust.corrected(IDLE, 20).node().load(), 1);
        assertTrue(trust.of("n", 10 * Trust.HALF_LIFE_MILLIS) > 0.99);
        assertEquals(1, trust.of("other", 20));
    }

    @Test
    void keptPromisesRestoreTrust() {
        Trust trust = new Trust();
        trust.addObservation("n", 1, 0.1, 0);
        assertEquals(0.5, trust.of("n", 0), 0.01);
        trust.addObservation("n", 1, 0.9, 0);
        trust.addObservation("n", 1, 1.1, 0);
        assertEquals(1, trust.of("n", 0), 0.01);
    }

    @Test
    void implausibleFiguresAreCorrectedAndInvalidNodesRejected() {
        NodeView self = Clusters.node("self", 4, 1, 0, 1000, 0);
        NodeView implausible = Clusters.node("n", 4, 1e9, -50, 1000, -5);
        NodeView plausible = Candidates.withPlausibleFigures(implausible, self);
        assertEquals(Candidates.MAX_SPEED_RATIO, plausible.speed());
        assertEquals(0, plausible.load());
        assertEquals(0, plausible.memoryUsedBytes());
        NodeView invalid = Clusters.node("nan", 4, 1, Double.NaN, 1000, 0);
        assertEquals(List.of(), new Candidates(self, List.of(new KnownNode(invalid, 0, 1)), Parameters.DEFAULT).all());
    }

    @Test
    void sentProcessCountsAsLoadUntilReportIncludesIt() {
        SentProcesses sent = new SentProcesses();
        ProcessView process = Clusters.process("x:1", "x", ProcessClass.NORMAL, 1, 100, 1);
        sent.sent("n", process, 10_000);
        assertEquals(1, sent.corrected(IDLE, 10_500).node().load());
        assertEquals(
                0,
                sent.corrected(IDLE, 10_000 + SentProcesses.SETTLE_MILLIS)
                        .node()
                        .load());
        sent.remove("x:1");
        assertEquals(0, sent.corrected(IDLE, 10_500).node().load());
    }

    @Test
    void shareThatOneUserDoesNotNeedGoesToOthers() {
        List<ProcessView> processes =
                List.of(job("ann", 0.5), job("bob", 1), job("bob", 1), job("bob", 1), job("eve", 1), job("eve", 1));
        assertEquals(Map.of("ann", 0.5, "bob", 1.75, "eve", 1.75), FairShares.shares(4, processes));
        assertEquals(1.25, FairShares.excess(4, processes).getOrDefault("bob", 0.0), 1e-9);
    }

    private static ProcessView job(String name, double demand) {
        return new ProcessView("p", "h", "a", name, ProcessClass.NORMAL, demand, 1, 0, 1, 1, "", false);
    }
}
