package org.fulcrum.runtime.core.precopy;

/** Decides after each round whether another one follows, and how much the program is slowed down. Not thread-safe. */
public final class RoundPlanner {
    /** Max number of rounds before the pause. */
    public static final int MAX_ROUNDS = 16;

    /** The rounds send at most this multiple of the largest round. */
    public static final int MAX_COPIES = 5;

    /** Min part of the time in which a program runs. */
    public static final double MIN_RUN_SHARE = 1.0 / 64;

    /** A rest that takes less than this part of the wanted pause is not worth a round. */
    private static final double NEGLIGIBLE_PART = 0.05;

    /** The rest may take this part of the wanted pause. The other steps of the pause need time too. */
    private static final double FITTING_PART = 0.5;

    /** A round makes progress if it leaves at most this part of its own size. */
    private static final double PROGRESS_PART = 0.75;

    private static final double SLOWDOWN_STEP = 4;

    /** A little less than 1 Gbit/s. */
    private static final double SLOW_BYTES_PER_SECOND = 100e6;

    private final double pauseSeconds;
    private int rounds;
    private long lastBytes;
    private long maxBytes;
    private long sentBytes;
    private double runShare = 1;
    private double lastRatio;

    /** Plans the rounds of one move that must reach this pause. */
    public RoundPlanner(double pauseSeconds) {
        this.pauseSeconds = pauseSeconds;
    }

    /**
     * Returns the memory that even a slow network of a site carries in the pause. For a single process of this size,
     * rounds would cost more than the rest of the move.
     */
    public long bytesThatFitWithinSite() {
        return (long) (pauseSeconds * SLOW_BYTES_PER_SECOND);
    }

    /** Returns whether memory of this size is worth a round. */
    public boolean isWorthRound(long bytes, double bytesPerSecond) {
        return bytes / bytesPerSecond > NEGLIGIBLE_PART * pauseSeconds;
    }

    /**
     * Begins the next round, or returns false if the program must be frozen now.
     *
     * @param restBytes memory that the target lacks
     * @param secondsLeft time until the move must have ended
     */
    public boolean beginRound(long restBytes, double bytesPerSecond, double secondsLeft) {
        double restSeconds = restBytes / bytesPerSecond;
        maxBytes = Math.max(maxBytes, restBytes);
        boolean isTooLate = 2 * restSeconds > secondsLeft; // the pause after a round may be as long as the round
        if (!isWorthRound(restBytes, bytesPerSecond)
                || isTooLate
                || rounds == MAX_ROUNDS
                || sentBytes + restBytes > MAX_COPIES * maxBytes) {
            return false;
        }
        lastRatio = rounds == 0 ? 0 : (double) restBytes / lastBytes;
        if (lastRatio > PROGRESS_PART) {
            if (restSeconds <= FITTING_PART * pauseSeconds || runShare <= MIN_RUN_SHARE) {
                return false;
            }
            runShare /= SLOWDOWN_STEP;
        }
        rounds++;
        lastBytes = restBytes;
        sentBytes += restBytes;
        return true;
    }

    /** Returns the number of rounds that have begun. */
    public int rounds() {
        return rounds;
    }

    /** Returns the part of the time in which the program may run during the current round. */
    public double runShare() {
        return runShare;
    }

    /** Returns the bytes that will probably follow the current round, if the rounds continue to shrink as so far. */
    public long laterBytes() {
        double ratio = Math.min(lastRatio, PROGRESS_PART);
        return (long) (lastBytes * ratio / (1 - ratio));
    }
}
