package org.fulcrum.runtime.guest.pending;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Counts calls, their bytes, and the part of their time that is due to the distance between the nodes. */
class CallMeterTest {
    private static final long MICRO = 1_000;
    private static final long SECOND = 1_000_000_000L;

    private final CallMeter meter = new CallMeter();

    private void countCalls(int count, long nanos) {
        for (int i = 0; i < count; i++) {
            meter.countRequest(100);
            meter.countResult(nanos, 50);
        }
    }

    @Test
    void callsAndBytesOfBothDirectionsAreCounted() {
        countCalls(3, 60 * MICRO);
        assertEquals(new CallTotals(3, 450, 180 * MICRO), meter.totals());
    }

    /** A program that waits for a key press would also wait at home. */
    @Test
    void longCallCountsAsLimitedNumberOfRoundTrips() {
        countCalls(100, 60 * MICRO);
        long before = meter.totals().waitedNanos();
        countCalls(1, 30 * SECOND);
        long added = meter.totals().waitedNanos() - before;
        assertTrue(added >= 60 * MICRO && added <= CallMeter.MAX_ROUND_TRIPS * 70 * MICRO, added + " ns");
    }

    @Test
    void longFirstCallAlsoCountsOnlyInPart() {
        countCalls(1, 30 * SECOND);
        assertEquals(
                CallMeter.MAX_ROUND_TRIPS * CallMeter.FIRST_QUICKEST_NANOS + 150 * CallMeter.NANOS_PER_BYTE,
                meter.totals().waitedNanos());
    }

    @Test
    void timeToTransferManyBytesCountsCompletely() {
        countCalls(100, 60 * MICRO);
        long before = meter.totals().waitedNanos();
        meter.countRequest(1 << 20);
        meter.countResult(5_000 * MICRO, 50);
        assertEquals(5_000 * MICRO, meter.totals().waitedNanos() - before);
    }

    /** The process has moved to a distant node, or the connection has become slow. */
    @Test
    void limitAdaptsToSlowerConnection() {
        countCalls(100, 60 * MICRO);
        countCalls(1_000, 20_000 * MICRO);
        long before = meter.totals().waitedNanos();
        countCalls(10, 20_000 * MICRO);
        assertEquals(10 * 20_000 * MICRO, meter.totals().waitedNanos() - before);
    }
}
