package org.fulcrum.runtime.core.precopy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RoundPlannerTest {
    private static final long GIGABYTE = 1_000_000_000;
    private static final double SPEED = 1e9;
    private static final double PAUSE = 0.3;

    private static Forecast forecast(long hotBytes, double bytesPerSecond) {
        return Forecast.of(new MemoryUse(GIGABYTE, hotBytes, bytesPerSecond, 0, 0, 1), SPEED, PAUSE);
    }

    @Test
    void restingMemoryNeedsOneRound() {
        assertEquals(new Forecast(1, 1, 0, false), forecast(0, 0));
    }

    @Test
    void smallMemoryNeedsNoRound() {
        assertFalse(new RoundPlanner(PAUSE).beginRound(1_000_000, SPEED, 100));
    }

    @Test
    void hotPagesThatFitIntoThePauseCauseNoSlowdown() {
        Forecast forecast = forecast(100_000_000, 0);
        assertFalse(forecast.slowsDown());
        assertEquals(100_000_000, forecast.pauseBytes());
    }

    @Test
    void fastWriterIsSlowedDownUntilTheRestFits() {
        Forecast forecast = forecast(0, 2 * SPEED);
        assertTrue(forecast.slowsDown());
        assertTrue(forecast.pauseBytes() <= PAUSE * SPEED, forecast::toString);
    }

    @Test
    void deadlineWinsOverThePause() {
        assertFalse(new RoundPlanner(PAUSE).beginRound(GIGABYTE, SPEED, 1.5));
    }

    @Test
    void roundsAlwaysEndWithinTheirLimits() {
        SplittableRandom random = new SplittableRandom(1);
        for (int move = 0; move < 1000; move++) {
            RoundPlanner planner = new RoundPlanner(random.nextDouble(0.001, 1));
            long sent = 0;
            for (long rest = GIGABYTE;
                    planner.beginRound(rest, SPEED, 1e9);
                    rest = Math.min(GIGABYTE, (long) (rest * random.nextDouble(0.3, 1.5)))) {
                sent += rest;
                assertTrue(planner.rounds() <= RoundPlanner.MAX_ROUNDS && sent <= RoundPlanner.MAX_COPIES * GIGABYTE);
                assertTrue(planner.runShare() >= RoundPlanner.MIN_RUN_SHARE);
            }
        }
    }
}
