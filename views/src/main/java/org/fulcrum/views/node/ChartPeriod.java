package org.fulcrum.views.node;

import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;

/** The period that the charts of a node show. */
record ChartPeriod(Instant start, Instant end) {
    /** Nodes store one sample per 10 s, so a shorter period would show too few. */
    private static final Duration MIN_LENGTH = Duration.ofMinutes(1);

    /** Returns the period from the earliest of some times until now. */
    static ChartPeriod covering(Stream<Instant> times, Instant now) {
        long millis = times.mapToLong(time -> Duration.between(time, now).toMillis())
                .max()
                .orElse(Long.MAX_VALUE);
        return new ChartPeriod(
                now.minusMillis(Math.clamp(millis, MIN_LENGTH.toMillis(), NodeHistory.PERIOD.toMillis())), now);
    }

    long millis() {
        return Duration.between(start, end).toMillis();
    }

    /** Returns the position of a time: 0 at the start, and 1 at the end. */
    double position(Instant time) {
        return (double) Duration.between(start, time).toMillis() / millis();
    }

    Instant timeAt(double position) {
        return start.plusMillis(Math.round(position * millis()));
    }

    /** Returns a period whose length has changed by a factor, and in which the time at {@code position} stays there. */
    ChartPeriod zoomed(double factor, double position) {
        long length = Math.max(MIN_LENGTH.toMillis(), Math.round(factor * millis()));
        Instant first = timeAt(position).minusMillis(Math.round(position * length));
        return new ChartPeriod(first, first.plusMillis(length));
    }

    /** Returns this period after a shift by a part of its length. */
    ChartPeriod shifted(double part) {
        return new ChartPeriod(timeAt(part), timeAt(1 + part));
    }

    /** Returns this period, shifted or shortened so that it lies within another one. */
    ChartPeriod within(ChartPeriod all) {
        long length = Math.min(millis(), all.millis());
        Instant first = all.start.plusMillis(
                Math.clamp(Duration.between(all.start, start).toMillis(), 0, all.millis() - length));
        return new ChartPeriod(first, first.plusMillis(length));
    }
}
