package org.fulcrum.runtime.linux.sys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class SpinBudgetTest {
    private final SpinBudget budget = new SpinBudget();

    @Test
    void spinningStartsOnlyAfterFrequentEvents() {
        assertFalse(budget.shouldSpin());
        budget.adjust(SpinBudget.MAX_NANOS + 1);
        assertFalse(budget.shouldSpin());
        budget.adjust(SpinBudget.MAX_NANOS);
        assertTrue(budget.shouldSpin());
    }

    @Test
    void budgetGrowsUntilEventArrivesWithinIt() {
        for (int i = 0; i < 10; i++) {
            budget.adjust(70_000);
        }
        assertTrue(budget.nanos() >= 70_000, () -> "budget " + budget.nanos());
        long sufficientNanos = budget.nanos();
        budget.adjust(70_000);
        assertEquals(sufficientNanos, budget.nanos());
    }

    @Test
    void spinningEndsSoonWhenEventsBecomeRare() {
        simulateFrequentEvents();
        for (int i = 0; i < 5; i++) {
            budget.adjust(1_000_000);
        }
        assertFalse(budget.shouldSpin());
    }

    @Test
    void spinningEndsWhenAnotherThreadNeedsProcessor() {
        simulateFrequentEvents();
        budget.begin();
        assertFalse(budget.shouldPollAgain(System.nanoTime() + 1_000_000));
        assertFalse(budget.shouldSpin());
    }

    @Property
    void budgetNeverExceedsItsMaximum(@ForAll @LongRange(min = 0, max = 1_000_000) long[] waits) {
        SpinBudget newBudget = new SpinBudget();
        for (long wait : waits) {
            newBudget.adjust(wait);
            assertTrue(newBudget.nanos() >= 0 && newBudget.nanos() <= SpinBudget.MAX_NANOS);
        }
    }

    private void simulateFrequentEvents() {
        for (int i = 0; i < 10; i++) {
            budget.adjust(SpinBudget.MAX_NANOS);
        }
        assertEquals(SpinBudget.MAX_NANOS, budget.nanos());
    }
}
