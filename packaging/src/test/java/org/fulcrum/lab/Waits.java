package org.fulcrum.lab;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.awaitility.core.ConditionTimeoutException;

/** Waits for events in a lab. */
public final class Waits {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private Waits() {}

    /** Waits until a condition is true. If the timeout expires, the test fails with the message {@code what}. */
    public static void until(String what, Duration timeout, BooleanSupplier condition) {
        until(what, timeout, condition, () -> "");
    }

    /**
     * Waits until a condition is true. If the timeout expires, the test fails with the message {@code what} and with
     * the state at that time.
     */
    public static void until(String what, Duration timeout, BooleanSupplier condition, Supplier<Object> state) {
        try {
            await(what)
                    .atMost(timeout)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(POLL_INTERVAL)
                    .pollInSameThread()
                    .until(condition::getAsBoolean);
        } catch (ConditionTimeoutException late) {
            throw new AssertionError("not within " + timeout.toSeconds() + " s: " + what + " " + state.get(), late);
        }
    }
}
