package org.fulcrum.runtime.linux.sys;

/**
 * Limits how long a thread polls for an event before it sleeps. If events are frequent, waking a thread costs more than
 * polling. If they are rare, polling wastes a processor. The budget grows while events arrive within
 * {@value #MAX_NANOS} ns, and otherwise shrinks to 0. The kernel's halt polling works in the same way
 * (Documentation/virt/kvm/halt-polling.rst). No thread polls while all processors are busy. For one thread at a time.
 */
public final class SpinBudget {
    /** Max polling time, in nanoseconds. This is about one round trip within a machine room. */
    public static final long MAX_NANOS = 200_000;

    private static final long FIRST_NANOS = 20_000;

    private final IdleProcessors idleProcessors;
    private long budget;
    private long beginNanos;
    private long lastPollNanos;

    /** Creates a budget of 0. */
    public SpinBudget() {
        this(IdleProcessors.OF_NODE);
    }

    SpinBudget(IdleProcessors idleProcessors) {
        this.idleProcessors = idleProcessors;
    }

    /** Returns whether it is worthwhile now to poll before sleeping. */
    public boolean shouldSpin() {
        return budget > 0 && idleProcessors.exist(System.nanoTime());
    }

    /** Starts polling for an event. */
    public void begin() {
        beginNanos = System.nanoTime();
        lastPollNanos = beginNanos;
    }

    /** Returns whether to poll again, after a poll that found nothing. First lets other threads use this processor. */
    @SuppressWarnings("ThreadPriorityCheck") // the yield affects only the speed
    public boolean shouldPollAgain() {
        Thread.yield();
        return shouldPollAgain(System.nanoTime());
    }

    boolean shouldPollAgain(long now) {
        if (now - lastPollNanos > MAX_NANOS) { // another thread needs the processor
            budget = 0;
            return false;
        }
        lastPollNanos = now;
        return now - beginNanos < budget;
    }

    /** Adjusts the budget. {@code nanos} is the time that the event took to arrive. */
    public void adjust(long nanos) {
        if (nanos > MAX_NANOS) {
            budget = budget / 2 < FIRST_NANOS ? 0 : budget / 2;
        } else if (nanos > budget || budget == 0) {
            budget = Math.clamp(2 * budget, FIRST_NANOS, MAX_NANOS);
        }
        if (budget > 0) {
            idleProcessors.count(System.nanoTime());
        }
    }

    /** Returns the current budget, in nanoseconds. */
    long nanos() {
        return budget;
    }
}
