package org.fulcrum.runtime.core.residency;

import static org.junit.jupiter.api.Assertions.fail;

import java.util.EnumSet;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the protocol of moves with a model and random schedules. A process must never have two live copies. It must
 * always have one while the host of the live copy is up. docs/engineers/moves.md defines these terms and lists what the
 * model does not include.
 *
 * <p>With {@code -Dfulcrum.test.seed=N}, the test begins with schedule N. A failure shows this number.
 * {@code -Dfulcrum.test.schedules=N} sets the number of schedules.
 */
class NeverTwoNeverNoneTest {
    private static final int FULL_SCHEDULES = 1_000_000;
    private static final int SCHEDULES =
            Integer.getInteger("fulcrum.test.schedules", TestRun.quickOrFull(50_000, FULL_SCHEDULES));
    private static final long SEED = TestRun.seed();

    @Test
    void processHasExactlyOneLiveCopyInRandomSchedules() {
        long startNanos = System.nanoTime();
        Schedules schedules = new Schedules(EnumSet.allOf(Rule.class));
        System.out.println("model: first seed " + SEED);
        for (long seed = SEED; seed < SEED + SCHEDULES; seed++) {
            if (schedules.run(seed) != null) {
                fail("-Dfulcrum.test.seed=" + seed + ": " + schedules.shortest());
            }
        }
        System.out.printf(
                "model: %d schedules, %d steps, %d moves committed, %.1f s%n",
                SCHEDULES, schedules.stepsTaken(), schedules.commits(), (System.nanoTime() - startNanos) / 1e9);
    }

    /** Checks that each rule is necessary: if the model omits the rule, it must find a violation. */
    @ParameterizedTest
    @EnumSource
    void violationIsFoundWhenRuleIsOmitted(Rule rule) {
        Schedules schedules = new Schedules(EnumSet.complementOf(EnumSet.of(rule)));
        for (long seed = SEED; seed < SEED + FULL_SCHEDULES; seed++) {
            if (schedules.run(seed) != null) {
                System.out.printf("model without %s, schedule %d: %s%n", rule, seed - SEED, schedules.shortest());
                return;
            }
        }
        fail("no violation found without " + rule + ", from seed " + SEED);
    }
}
