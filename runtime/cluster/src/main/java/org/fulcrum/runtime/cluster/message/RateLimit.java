package org.fulcrum.runtime.cluster.message;

/**
 * Limits how often something happens that other machines can cause, for example a log line or an answer. Thread-safe.
 */
public final class RateLimit {
    private final int maxEvents;
    private final long windowMillis;
    private long windowStart = Long.MIN_VALUE;
    private int eventCount;

    /** Allows at most {@code maxEvents} events per {@code windowMillis} milliseconds. */
    public RateLimit(int maxEvents, long windowMillis) {
        this.maxEvents = maxEvents;
        this.windowMillis = windowMillis;
    }

    public synchronized boolean allows(long nowMillis) {
        if (windowStart == Long.MIN_VALUE || nowMillis - windowStart >= windowMillis) {
            windowStart = nowMillis;
            eventCount = 0;
        }
        return ++eventCount <= maxEvents;
    }
}
