package org.fulcrum.runtime.move.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class PauseEstimateTest {
    private static final long SMALL = 7_000_000;
    private static final long LARGE = 1_000_000_000;

    private final PauseEstimate estimate = new PauseEstimate();

    @Test
    void initialEstimateIsThatOfSlowFirstMove() {
        assertEquals(PauseEstimate.INITIAL_FIXED_MILLIS, estimate.millis(0), 1e-6);
        assertEquals(PauseEstimate.INITIAL_FIXED_MILLIS + 2_000, estimate.millis(LARGE), 1e-6);
    }

    @Test
    void estimateDecreasesAfterFewFastMoves() {
        for (int move = 0; move < 6; move++) {
            estimate.addMove(SMALL, 40);
        }
        assertEquals(40, estimate.millis(SMALL), 15);
    }

    @Test
    void movesOfOneSizeDoNotDistortSpeed() {
        for (int move = 0; move < 50; move++) {
            estimate.addMove(SMALL, move % 2 == 0 ? 30 : 50);
        }
        double large = estimate.millis(LARGE);
        assertTrue(large > 1_000 && large < 3_500, "estimate for 1 GB: " + large + " ms");
    }

    @Test
    void estimateAdaptsToSpeedOfLargeMoves() {
        for (int move = 0; move < 10; move++) {
            estimate.addMove(SMALL, 40);
            estimate.addMove(LARGE, 540);
        }
        assertEquals(540, estimate.millis(LARGE), 60);
        assertEquals(40, estimate.millis(SMALL), 25);
    }

    @Test
    void estimateIsNeverNegative() {
        estimate.addMove(LARGE, 1);
        estimate.addMove(SMALL, 5_000);
        assertTrue(estimate.millis(0) >= 0 && estimate.millis(LARGE) >= 0);
    }
}
