package org.fulcrum.runtime.guest;

import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.linux.Clocks;
import org.fulcrum.runtime.wire.Wire;

/**
 * The clocks of a new body. They continue from the values of the home node in the frame PREPARE, so they are behind by
 * the time that this frame has taken.
 *
 * @param offsets offsets for the body's time namespace
 * @param leadNanos time by which the body's CLOCK_MONOTONIC is ahead of this runtime's
 * @param rawLeadNanos {@link Clocks#rawLeadNanos} of the home node; empty if this node has the same lead
 */
record BodyClocks(Clocks.Reading offsets, long leadNanos, OptionalLong rawLeadNanos) {
    /** Two leads of the raw clock count as equal up to this difference. */
    private static final long RAW_TOLERANCE_NANOS = 200_000;

    private static final long MAX_WAIT_SECONDS = 15;

    /** Computes the clocks. Must be called as soon as the frame has arrived. */
    static BodyClocks of(Wire.Prepare p) throws IOException {
        Clocks.Reading offsets = Clocks.offsetsFor(new Clocks.Reading(p.monotonicNanos(), p.bootNanos()));
        long leadNanos = p.monotonicNanos() - Clocks.now().monotonic();
        boolean hasSameRawLead = Math.abs(p.rawLeadNanos() - Clocks.rawLeadNanos()) <= RAW_TOLERANCE_NANOS;
        return new BodyClocks(
                offsets, leadNanos, hasSameRawLead ? OptionalLong.empty() : OptionalLong.of(p.rawLeadNanos()));
    }

    /**
     * Waits until the body's CLOCK_MONOTONIC has reached the time of the freeze, so that the clock does not go back.
     * There is a wait only if the frame PREPARE has taken longer than the program has been frozen.
     */
    void await(long frozenNanos) throws IOException {
        for (long rest; (rest = frozenNanos - leadNanos - Clocks.now().monotonic()) > 0; ) {
            if (rest > TimeUnit.SECONDS.toNanos(MAX_WAIT_SECONDS)) {
                throw new IOException("the clock of the body is more than " + MAX_WAIT_SECONDS + " s behind");
            }
            LockSupport.parkNanos(rest);
        }
    }
}
