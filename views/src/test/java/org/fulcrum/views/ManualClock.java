package org.fulcrum.views;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;

/** A clock in Berlin that starts at {@link Samples#TAKEN_AT}, and advances only when a test advances the clock. */
public final class ManualClock extends Clock {
    private volatile Instant now = Samples.TAKEN_AT;

    public synchronized void advanceSeconds(long seconds) {
        now = now.plusSeconds(seconds);
    }

    @Override
    public Instant instant() {
        return now;
    }

    @Override
    public ZoneId getZone() {
        return ZoneId.of("Europe/Berlin");
    }

    @Override
    public Clock withZone(ZoneId zone) {
        return Clock.fixed(now, zone);
    }
}
