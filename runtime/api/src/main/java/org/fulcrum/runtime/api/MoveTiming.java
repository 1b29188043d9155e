package org.fulcrum.runtime.api;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What an order demands of the duration of a move.
 *
 * @param pauseMillis wanted pause; 0 for that of the policy
 * @param withinMillis time after which the move must have ended, even with a longer pause
 */
public record MoveTiming(long pauseMillis, long withinMillis) {
    /** The pause of the policy, without a deadline. */
    public static final MoveTiming DEFAULT = new MoveTiming(0, Long.MAX_VALUE);

    /** The timing for a program that already waits for the move. No memory is copied before the pause. */
    public static final MoveTiming AT_ONCE = new MoveTiming(0, 0);

    /** Returns the timing for a wanted pause; 0 stands for that of the policy. */
    public static MoveTiming ofPause(long pauseMillis) {
        return new MoveTiming(pauseMillis, Long.MAX_VALUE);
    }

    /** Returns the timing for a move that may take a part of the time until a deadline. */
    public static MoveTiming before(Optional<Instant> deadline, double part) {
        return deadline.map(end -> new MoveTiming(0, (long)
                        (part * Math.max(0, Duration.between(Instant.now(), end).toMillis()))))
                .orElse(DEFAULT);
    }

    /** Returns a copy that names its pause. */
    public MoveTiming orPause(long defaultMillis) {
        return pauseMillis > 0 ? this : new MoveTiming(defaultMillis, withinMillis);
    }
}
