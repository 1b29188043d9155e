package org.fulcrum.runtime.core.balance;

/**
 * The limits of the policy for all moves.
 *
 * @param pauseMillis wanted pause of a move whose order names none
 * @param megabytesPerSecond max rate at which one node sends for all its moves together; 0 for no limit
 */
public record MoveLimits(long pauseMillis, long megabytesPerSecond) {
    /** Max wanted pause, in milliseconds. */
    public static final long MAX_PAUSE_MILLIS = 3_600_000;

    /** With a lower limit, simultaneous moves would time out. */
    public static final long MIN_MEGABYTES_PER_SECOND = 10;

    /** The limits of a policy that sets none. */
    public static final MoveLimits DEFAULT = new MoveLimits(300, 0);

    /** Throws {@link IllegalArgumentException} if a value is invalid. */
    public MoveLimits {
        if (pauseMillis < 1 || pauseMillis > MAX_PAUSE_MILLIS) {
            throw new IllegalArgumentException(
                    "pauseMillis is " + pauseMillis + "; it must lie between 1 and " + MAX_PAUSE_MILLIS);
        }
        if (megabytesPerSecond != 0 && megabytesPerSecond < MIN_MEGABYTES_PER_SECOND) {
            throw new IllegalArgumentException("megabytesPerSecond is " + megabytesPerSecond + "; it must be at least "
                    + MIN_MEGABYTES_PER_SECOND + ", or 0 for no limit");
        }
    }

    /** Returns a speed in bytes per second, reduced to the limit. */
    public double limited(double bytesPerSecond) {
        return megabytesPerSecond == 0 ? bytesPerSecond : Math.min(megabytesPerSecond * 1e6, bytesPerSecond);
    }
}
