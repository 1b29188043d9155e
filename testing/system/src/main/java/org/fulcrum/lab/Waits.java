package org.fulcrum.lab;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/** Waits for events in a lab. */
public final class Waits {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration MAX_POLL_INTERVAL = Duration.ofMillis(500);

    /** The interval between two checks is at most the elapsed time divided by this number. */
    private static final int ELAPSED_PER_INTERVAL = 10;

    /** The interval between two checks is at most this multiple of the duration of a check. */
    private static final int INTERVAL_PER_CHECK = 3;

    private Waits() {}

    /** Waits until a condition is true. If the timeout expires, fails with the message {@code what}. */
    public static void until(String what, Duration timeout, BooleanSupplier condition) {
        until(what, timeout, condition, () -> "");
    }

    /**
     * Waits until a condition is true. If the timeout expires, the failure also shows the state at that time.
     *
     * <p>During a long wait, a slow check runs less often. A check that runs a command would otherwise use half a CPU.
     */
    public static void until(String what, Duration timeout, BooleanSupplier condition, Supplier<Object> state) {
        long startNanos = System.nanoTime();
        LongUnaryOperator intervalNanos = checkNanos -> Math.clamp(
                Math.min(INTERVAL_PER_CHECK * checkNanos, (System.nanoTime() - startNanos) / ELAPSED_PER_INTERVAL),
                POLL_INTERVAL.toNanos(),
                MAX_POLL_INTERVAL.toNanos());
        poll(what, timeout, intervalNanos, condition, state);
    }

    /** Waits with a fixed interval between two checks. A bench needs that if a check would disturb its measurement. */
    public static void until(
            String what, Duration timeout, Duration interval, BooleanSupplier condition, Supplier<Object> state) {
        poll(what, timeout, _ -> interval.toNanos(), condition, state);
    }

    /** Repeats a command while a job refuses it because of a short-lived state. Returns the last result. */
    public static Lab.CommandResult untilNotBusy(Duration timeout, Supplier<Lab.CommandResult> command) {
        Deque<Lab.CommandResult> results = new ArrayDeque<>();
        until(
                "the job is not busy",
                timeout,
                () -> results.add(command.get()) && !results.getLast().errors().contains("job-busy"),
                () -> results.getLast().errors());
        return results.getLast();
    }

    private static void poll(
            String what,
            Duration timeout,
            LongUnaryOperator intervalNanos,
            BooleanSupplier condition,
            Supplier<Object> state) {
        long checkStart = System.nanoTime();
        long deadline = checkStart + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + timeout.toSeconds() + " s: " + what + " " + state.get());
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new AssertionError("interrupted during the wait for this: " + what);
            }
            LockSupport.parkNanos(intervalNanos.applyAsLong(System.nanoTime() - checkStart));
            checkStart = System.nanoTime();
        }
    }
}
