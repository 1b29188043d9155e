package org.fulcrum.testing;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Waits for a condition, with a timeout. */
public final class Await {
    /**
     * Timeout in seconds. Nodes that start on a slow machine can found two groups, which need up to 30 s to merge. A
     * silent node disappears after 60 s, so a longer timeout would not notice a missing farewell.
     */
    public static final int TIMEOUT_SECONDS = 45;

    private Await() {}

    /** Waits until the condition is true. After 45 s, fails with an error that contains the description. */
    public static void until(String description, BooleanSupplier condition) {
        await(description)
                .atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .pollInSameThread()
                .until(condition::getAsBoolean);
    }
}
