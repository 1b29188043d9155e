package org.fulcrum.runtime.guest.pending;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the forwarded calls of one body. Counting is fast: it takes only a few additions per call. Only the thread
 * that reads the stream may call {@link #countResult}. All other methods are thread-safe.
 *
 * <p>This class also estimates how long threads wait because their home node is remote. The duration of a call is not a
 * good measure: a call that waits for a key press would also wait on the home node. The remote execution adds about one
 * round trip, and the fastest calls take that long. So each call adds its duration to the estimate, up to a maximum.
 * The maximum is {@value #MAX_ROUND_TRIPS} times the duration of the fastest recent call, plus the time to transfer its
 * bytes.
 */
public final class CallMeter {
    /** Maximum number of round trips counted per call. A call that takes longer also waits for something else. */
    static final int MAX_ROUND_TRIPS = 10;

    /** Additional time counted per transferred byte, in nanoseconds. The value corresponds to 100 MB/s. */
    static final long NANOS_PER_BYTE = 10;

    /** Assumed duration of the fastest call before the first measurement, in nanoseconds. */
    static final long FIRST_QUICKEST_NANOS = 10_000_000;

    /**
     * Divisor for the growth of the fastest duration. After each call, this duration grows by 1/64, because the
     * connection may have become slower.
     */
    private static final int GROWTH_DIVISOR = 64;

    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong receivedBytes = new AtomicLong();
    private final AtomicLong waitedNanos = new AtomicLong();
    private long quickestNanos = FIRST_QUICKEST_NANOS;
    private long lastSentBytes;

    /**
     * Counts a request that was sent to the home node.
     *
     * @param bytes size of the request
     */
    public void countRequest(long bytes) {
        sentBytes.addAndGet(bytes);
    }

    /**
     * Counts a result that arrived from the home node.
     *
     * @param nanos time since the request was sent, in nanoseconds
     * @param bytes size of the result
     */
    public void countResult(long nanos, long bytes) {
        long sent = sentBytes.get();
        long maxNanos = MAX_ROUND_TRIPS * quickestNanos + NANOS_PER_BYTE * (bytes + sent - lastSentBytes);
        lastSentBytes = sent;
        quickestNanos = Math.min(nanos, quickestNanos + quickestNanos / GROWTH_DIVISOR + 1);
        add(calls, 1);
        add(receivedBytes, bytes);
        add(waitedNanos, Math.min(nanos, maxNanos));
    }

    /**
     * Adds to a sum without an atomic operation. Only the thread that reads the stream writes these sums, so no
     * addition is lost. The processor also does not wait for the cache line.
     */
    private static void add(AtomicLong sum, long increment) {
        sum.lazySet(sum.getPlain() + increment);
    }

    /** Returns the totals since the body arrived on this node. */
    public CallTotals totals() {
        return new CallTotals(calls.get(), sentBytes.get() + receivedBytes.get(), waitedNanos.get());
    }
}
