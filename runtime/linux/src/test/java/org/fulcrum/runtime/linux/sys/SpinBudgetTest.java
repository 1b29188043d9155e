package org.fulcrum.runtime.linux.sys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class SpinBudgetTest {
    private final SpinBudget budget = new SpinBudget(idleForAnHour());

    private static IdleProcessors idleForAnHour() {
        IdleProcessors processors = new IdleProcessors(2, () -> 2);
        processors.count(System.nanoTime() + TimeUnit.HOURS.toNanos(1));
        return processors;
    }

    @Test
    void spinningPausesWhileThreadsWaitForAProcessor() {
        AtomicInteger runnable = new AtomicInteger(3);
        IdleProcessors processors = new IdleProcessors(2, runnable::get);
        SpinBudget limited = new SpinBudget(processors);
        limited.adjust(SpinBudget.MAX_NANOS);
        assertFalse(limited.shouldSpin());
        long later = System.nanoTime() + TimeUnit.HOURS.toNanos(1);
        runnable.set(2);
        processors.count(later);
        assertTrue(processors.exist(later));
        runnable.set(3);
        processors.count(later + IdleProcessors.VALID_NANOS - 1);
        assertTrue(processors.exist(later + IdleProcessors.VALID_NANOS - 1));
        assertFalse(processors.exist(later + IdleProcessors.VALID_NANOS));
    }

    @Test
    void kernelCountsThisThreadAsRunnable() {
        int count = IdleProcessors.countRunnableThreads();
        assertTrue(count >= 1 && count < 100_000, () -> count + " threads");
    }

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
