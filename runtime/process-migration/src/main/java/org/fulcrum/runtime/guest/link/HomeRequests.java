package org.fulcrum.runtime.guest.link;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.jspecify.annotations.Nullable;

/**
 * Requests of a guest to return to its home node, and the delay before each request. A request that has failed will
 * usually fail again, and each attempt stops the program. So the delay doubles after each failure. Thread-safe.
 */
public final class HomeRequests {
    static final long FIRST_DELAY_MILLIS = 20;
    static final long MAX_DELAY_MILLIS = 10_000;
    static final int OVERDUE_FAILURES = 8;

    /** Age after which a failure no longer delays requests, in nanoseconds. */
    static final long FAILURE_LIFETIME_NANOS = 60_000_000_000L;

    private final Consumer<HomecomingCause> sender;
    private @Nullable HomecomingCause lastReason;
    private int failures;
    private long lastFailureNanos;

    /**
     * Creates the requests of a guest.
     *
     * @param sender sends a request with its reason to the home node
     */
    HomeRequests(Consumer<HomecomingCause> sender) {
        this.sender = sender;
    }

    /**
     * Requests the return of the program, after the current delay.
     *
     * @param reason reason of the request
     */
    public void request(HomecomingCause reason) {
        long delay;
        synchronized (this) {
            lastReason = reason;
            delay = delayMillis(System.nanoTime());
        }
        if (delay == 0) {
            sender.accept(reason);
        } else {
            CompletableFuture.delayedExecutor(delay, TimeUnit.MILLISECONDS).execute(() -> sender.accept(reason));
        }
    }

    /** Requests the return for a need of the program that this text describes. */
    public void request(String reason) {
        request(HomecomingCause.of(reason));
    }

    /** Repeats the last request, because the home node may not have received it. */
    public void repeat() {
        HomecomingCause reason;
        synchronized (this) {
            reason = lastReason;
        }
        if (reason != null) {
            request(reason);
        }
    }

    /**
     * Notes that the program resumes on this node. If the program had requested its return, the request counts as
     * failed.
     */
    public synchronized void noteFailure(long nowNanos) {
        if (lastReason == null) {
            return;
        }
        failures = noRecentFailure(nowNanos) ? 1 : failures + 1;
        lastFailureNanos = nowNanos;
    }

    /** Returns whether the program has asked in vain for about 5 s. */
    public synchronized boolean isOverdue(long nowNanos) {
        return !noRecentFailure(nowNanos) && failures >= OVERDUE_FAILURES;
    }

    /** Returns the delay before the next request, in milliseconds. */
    synchronized long delayMillis(long nowNanos) {
        if (noRecentFailure(nowNanos)) {
            return 0;
        }
        return Math.min(MAX_DELAY_MILLIS, FIRST_DELAY_MILLIS << Math.min(failures - 1, Integer.SIZE / 2));
    }

    private boolean noRecentFailure(long nowNanos) {
        return failures == 0 || nowNanos - lastFailureNanos > FAILURE_LIFETIME_NANOS;
    }
}
