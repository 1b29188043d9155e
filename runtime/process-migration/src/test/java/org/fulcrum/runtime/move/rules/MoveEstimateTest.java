package org.fulcrum.runtime.move.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.core.precopy.MemoryUse;
import org.fulcrum.runtime.move.rules.MoveEstimate.Subject;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.precopy.PrecopyStatus;
import org.junit.jupiter.api.Test;

class MoveEstimateTest {
    private static final long SMALL = 1_000_000;
    private static final long LARGE = 1_000_000_000;

    private final MoveEstimate estimate = new MoveEstimate("n1");

    private Verdict verdict(MemoryUse use, String node) {
        return estimate.verdict(Subject.PROCESS, List.of(), use, 1, Optional.of(node), MoveTiming.ofPause(300));
    }

    private double frozenPause(long bytes, String node) {
        return verdict(MemoryUse.frozen(bytes, 1), node).estimatedPauseMillis();
    }

    private void addFrozenMove(String node, long bytes, double millis) {
        estimate.addMove(Subject.PROCESS, new MoveEstimate.Figures(node, 1, 1, bytes, millis, PrecopyStatus.NONE));
    }

    @Test
    void firstEstimateAssumesSlowNetwork() {
        assertEquals(2_000, frozenPause(LARGE, "n2") - frozenPause(0, "n2"), 1e-6);
    }

    @Test
    void smallMovesCorrectFixedWorkButNotSpeed() {
        for (int move = 0; move < 6; move++) {
            addFrozenMove("n2", SMALL, 60);
        }
        assertEquals(60, frozenPause(SMALL, "n2"), 2);
        assertEquals(2_060, frozenPause(LARGE, "n2"), 5);
    }

    @Test
    void eachTargetHasItsOwnSpeed() {
        for (int move = 0; move < 10; move++) {
            addFrozenMove("near", LARGE, 540);
            addFrozenMove("far", LARGE, 9_000);
        }
        assertEquals(540, frozenPause(LARGE, "near"), 30);
        assertEquals(9_000, frozenPause(LARGE, "far"), 30);
    }

    @Test
    void roundsShowSpeedAndShortenPause() {
        estimate.addMove(
                Subject.PROCESS,
                new MoveEstimate.Figures("n2", 1, 1, 0, 20, new PrecopyStatus(1, LARGE, 0, 1_000, 0, 100)));
        Verdict resting = verdict(new MemoryUse(8 * LARGE, 0, 0, 0, 0, 1), "n2");
        assertEquals(20, resting.estimatedPauseMillis(), 1);
        assertEquals(8_000, resting.estimatedTotalMillis(), 150);
    }

    @Test
    void fastWriterIsToldThatItWillBeSlowedDown() {
        Verdict verdict = verdict(new MemoryUse(LARGE, 0, 2e9, 0, 0, 1), "n2");
        assertTrue(verdict.reasons().getFirst().text().endsWith("slowed down in the last rounds"), verdict::toString);
    }

    @Test
    void estimateIsNeverNegative() {
        addFrozenMove("n2", LARGE, 1);
        addFrozenMove("n2", SMALL, 5_000);
        assertTrue(frozenPause(0, "n2") >= 0 && frozenPause(LARGE, "n2") >= 0);
    }

    private double jobPause(String node) {
        return estimate.verdict(
                        Subject.JOB, List.of(), MemoryUse.frozen(0, 1), 1, Optional.of(node), MoveTiming.ofPause(300))
                .estimatedPauseMillis();
    }

    /** Compares the estimate with a pause that was measured in a lab, and then adds that move. */
    private void assertJobPauseIsNear(double measuredMillis, String node) {
        assertEquals(measuredMillis, jobPause(node), measuredMillis / 3);
        estimate.addMove(Subject.JOB, new MoveEstimate.Figures(node, 1, 1, 0, measuredMillis, PrecopyStatus.NONE));
    }

    private static NodeReading twoCpus(double demand, double pressurePercent) {
        return new NodeReading(2, 0, 1, 0, demand, 0, 0, pressurePercent, -1, -1, -1);
    }

    @Test
    void jobEstimatesFollowColdNodesAndLoad() {
        double processPause = frozenPause(0, "n2");
        assertJobPauseIsNear(204, "n2");
        assertJobPauseIsNear(70, "n2");
        assertJobPauseIsNear(157, "n3");
        estimate.setReadings(_ -> twoCpus(4, 97));
        assertJobPauseIsNear(360, "n2");
        assertJobPauseIsNear(570, "n4");
        estimate.setReadings(_ -> twoCpus(0, 0));
        assertJobPauseIsNear(66, "n2");
        assertEquals(processPause, frozenPause(0, "n2"), "jobs must not change the estimate for a process");
    }

    @Test
    void withoutPsiOnlyAnOverloadLengthensThePause() {
        double idle = jobPause("n2");
        estimate.setReadings(_ -> twoCpus(2, -1));
        assertEquals(idle, jobPause("n2"));
        estimate.setReadings(node -> twoCpus(node.equals("n2") ? 4 : 0, -1));
        assertTrue(jobPause("n2") > 2 * idle);
    }
}
