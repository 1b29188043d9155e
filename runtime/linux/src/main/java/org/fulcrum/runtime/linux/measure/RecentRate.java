package org.fulcrum.runtime.linux.measure;

import java.util.ArrayDeque;
import java.util.Deque;

/** Mean rate of a quantity over the last 3 s: the amount added, divided by the time. Not thread-safe. */
public final class RecentRate {
    /**
     * Age at which an added amount no longer counts, in nanoseconds. This covers three readings, one per second, with
     * some delay.
     */
    public static final long WINDOW_NANOS = 3_500_000_000L;

    /** Max number of stored amounts. If more are added within 3.5 s, the mean covers a shorter time. */
    static final int MAX_SAMPLES = 64;

    private record Sample(long atNanos, double sum) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private double sum;

    /** Creates a rate without any amount. The time counts from {@code sinceNanos}, which may lie in the past. */
    public RecentRate(long sinceNanos) {
        samples.add(new Sample(sinceNanos, 0));
    }

    /** Adds the amount since the previous call. Returns the mean rate per nanosecond. */
    public double add(long nowNanos, double amount) {
        while (samples.size() > 1
                && (nowNanos - samples.getFirst().atNanos > WINDOW_NANOS || samples.size() >= MAX_SAMPLES)) {
            samples.removeFirst();
        }
        Sample oldest = samples.getFirst();
        sum += amount;
        samples.add(new Sample(nowNanos, sum));
        return nowNanos > oldest.atNanos ? (sum - oldest.sum) / (nowNanos - oldest.atNanos) : 0;
    }
}
