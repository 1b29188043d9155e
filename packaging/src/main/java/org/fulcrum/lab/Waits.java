package org.fulcrum.lab;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for events in a lab. */
public final class Waits {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private Waits() {}

    /** Waits until a condition is true. If the timeout expires, fails with the message {@code what}. */
    public static void until(String what, Duration timeout, BooleanSupplier condition) {
        until(what, timeout, condition, () -> "");
    }

    /** Waits until a condition is true. If the timeout expires, the failure also shows the state at that time. */
    public static void until(String what, Duration timeout, BooleanSupplier condition, Supplier<Object> state) {
        until(what, timeout, POLL_INTERVAL, condition, state);
    }

    /** Waits with another interval between two checks. A bench needs that if a check would disturb its measurement. */
    public static void until(
            String what, Duration timeout, Duration interval, BooleanSupplier condition, Supplier<Object> state) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + timeout.toSeconds() + " s: " + what + " " + state.get());
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new AssertionError("interrupted during the wait for this: " + what);
            }
            LockSupport.parkNanos(interval.toNanos());
        }
    }
}
