package org.fulcrum.runtime.job.family;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Changes the values of timers, so that the pause of a move counts as passed time. */
public final class TimerValues {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final int MICRO_NANOS = 1_000;

    // Offsets in a struct itimerval or itimerspec.
    private static final int INTERVAL = 0;
    private static final int VALUE = 16;

    private TimerValues() {}

    /** Returns a struct itimerval after some time. A timer that has expired meanwhile fires at once. */
    public static byte[] after(byte[] itimerval, long passedNanos) {
        ByteBuffer times = ByteBuffer.wrap(itimerval.clone()).order(ByteOrder.LITTLE_ENDIAN);
        // The kernel restarts a periodic ITIMER_REAL only when its signal is taken. Until then its value is 0.
        if (isZero(times, VALUE) && !isZero(times, INTERVAL)) {
            times.putLong(VALUE + Long.BYTES, 1);
        }
        return shifted(times.array(), MICRO_NANOS, -passedNanos);
    }

    private static boolean isZero(ByteBuffer times, int at) {
        return times.getLong(at) == 0 && times.getLong(at + Long.BYTES) == 0;
    }

    /** Returns a struct itimerspec with the time at which it expires, in place of the remaining time. */
    public static byte[] absolute(byte[] itimerspec, long nowNanos) {
        return shifted(itimerspec, 1, nowNanos);
    }

    /** A value of 0 means that the timer is off. So it stays 0, and no other value becomes 0. */
    private static byte[] shifted(byte[] timer, int unitNanos, long nanos) {
        ByteBuffer times = ByteBuffer.wrap(timer.clone()).order(ByteOrder.LITTLE_ENDIAN);
        long value = times.getLong(VALUE) * SECOND_NANOS + times.getLong(VALUE + Long.BYTES) * unitNanos;
        if (value != 0) {
            long sum = Math.max(unitNanos, nanos > Long.MAX_VALUE - value ? Long.MAX_VALUE : value + nanos);
            times.putLong(VALUE, sum / SECOND_NANOS).putLong(VALUE + Long.BYTES, sum % SECOND_NANOS / unitNanos);
        }
        return times.array();
    }
}
