package org.fulcrum.runtime.linux.sys;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** Limits the rate at which all moves of this node together send memory and files. Thread-safe. */
public final class Bandwidth {
    /** The limit of this node. */
    public static final Bandwidth OF_NODE = new Bandwidth();

    /** Time that a sender may make up for after a delay. */
    private static final long BURST_NANOS = 20_000_000;

    private volatile LongSupplier limit = () -> 0;
    private long freeAtNanos = System.nanoTime();

    /** Sets the source of the limit, in bytes per second. 0 means no limit. */
    public void setLimit(LongSupplier bytesPerSecond) {
        limit = bytesPerSecond;
    }

    /** Returns whether there is a limit now. */
    public boolean isLimited() {
        return limit.getAsLong() > 0;
    }

    /** Returns a rate in bytes per second, reduced to the limit. */
    public double limited(double bytesPerSecond) {
        long max = limit.getAsLong();
        return max > 0 ? Math.min((double) max, bytesPerSecond) : bytesPerSecond;
    }

    /** Waits until the caller may send this number of bytes. */
    public void await(long bytes) {
        long max = limit.getAsLong();
        if (max > 0) {
            long due = reserve((long) (bytes * 1e9 / max));
            for (long rest;
                    (rest = due - System.nanoTime()) > 0
                            && !Thread.currentThread().isInterrupted(); ) {
                LockSupport.parkNanos(rest);
            }
        }
    }

    private synchronized long reserve(long nanos) {
        long earliest = System.nanoTime() - BURST_NANOS;
        freeAtNanos = (freeAtNanos - earliest > 0 ? freeAtNanos : earliest) + nanos;
        return freeAtNanos;
    }
}
