package org.fulcrum.runtime.lifecycle.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.stream.LongStream;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Test;

/**
 * Runs random schedules. {@code -Dschedules=N} sets their number, and the seed of the test run is that of the first
 * one.
 */
class RandomSchedulesTest {
    @Test
    void noScheduleViolatesAnInvariant() {
        LongStream.range(0, Long.getLong("schedules", TestRun.quickOrFull(2_000L, 10_000L)))
                .forEach(number -> RandomSchedule.run(TestRun.seed() + number));
    }

    @Test
    void seedRepeatsItsTrace() {
        for (long seed = 1; seed <= 30; seed++) {
            assertEquals(RandomSchedule.run(seed), RandomSchedule.run(seed));
        }
        assertNotEquals(RandomSchedule.run(1), RandomSchedule.run(10));
    }
}
