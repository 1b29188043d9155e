package org.fulcrum.runtime.work;

import java.time.Duration;

/** The clocks of a node. Thread-safe. */
public interface NodeClock {
    /** Returns a time that never jumps. Only differences have a meaning. */
    long nanos();

    /** Returns the time of day, in milliseconds since 1970. */
    long epochMillis();

    /** Blocks the calling thread for at least this time. */
    void sleep(Duration time);

    /** Returns {@link #nanos} in milliseconds. */
    default long millis() {
        return nanos() / 1_000_000;
    }
}
