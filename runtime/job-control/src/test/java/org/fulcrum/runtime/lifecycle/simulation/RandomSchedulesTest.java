package org.fulcrum.runtime.lifecycle.simulation;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Test;

/**
 * Runs random schedules. {@code -Dschedules=N} sets their number, and the seed of the test run is that of the first
 * one.
 */
class RandomSchedulesTest {
    /** Prints a violation at once and continues, so that a long run reports up to ten of them. */
    @Test
    void noScheduleViolatesAnInvariant() {
        List<AssertionError> violations = LongStream.range(
                        0, Long.getLong("schedules", TestRun.quickOrFull(2_000L, 10_000L)))
                .mapToObj(number -> violationOf(TestRun.seed() + number))
                .flatMap(Optional::stream)
                .limit(10)
                .toList();
        assertAll(violations.stream().map(violation -> () -> {
            throw violation;
        }));
    }

    private static Optional<AssertionError> violationOf(long seed) {
        if (seed % 50_000 == 0) {
            System.out.println("running schedule " + seed);
        }
        try {
            List<String> unusedTrace = RandomSchedule.run(seed);
            return Optional.empty();
        } catch (AssertionError violation) {
            System.out.println(violation.getMessage());
            return Optional.of(violation);
        }
    }

    @Test
    void seedRepeatsItsTrace() {
        for (long seed = 1; seed <= 30; seed++) {
            assertEquals(RandomSchedule.run(seed), RandomSchedule.run(seed));
        }
        assertNotEquals(RandomSchedule.run(1), RandomSchedule.run(10));
    }
}
