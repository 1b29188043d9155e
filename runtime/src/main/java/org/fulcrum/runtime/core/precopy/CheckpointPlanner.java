package org.fulcrum.runtime.core.precopy;

/**
 * Decides how the checkpoints of one job copy its memory. A checkpoint never slows the job down to shorten its pause.
 * Not thread-safe.
 */
public final class CheckpointPlanner {
    /** Up to this size, a copy into a buffer takes only some ten milliseconds. So the pause may do it. */
    public static final long PAUSE_BYTES = 128L << 20;

    /** The findings about a job count for this number of checkpoints, because programs have phases. */
    public static final int FINDINGS_LIFETIME = 8;

    /** The memory that the job changes faster than a round can store it. */
    private long hotBytes;

    private boolean changesMost;
    private int findingsAge;
    private long lastRoundBytes;
    private long memoryBytes;

    /** Begins a checkpoint of this much memory. Returns whether writes must be tracked during it. */
    public boolean begin(long bytes) {
        if (++findingsAge >= FINDINGS_LIFETIME) {
            hotBytes = 0;
            changesMost = false;
        }
        memoryBytes = bytes;
        lastRoundBytes = 0;
        return keepsTracking() || isWorthRound(bytes);
    }

    /** Notes how much of the stored memory is still valid at the start of a checkpoint. */
    public void noteChanges(long storedBytes, long validBytes) {
        if (validBytes < storedBytes / 2) {
            changesMost = true;
            findingsAge = 0;
        }
    }

    /**
     * Begins the next round, or returns false if the job must be frozen now. Each round is at most half of the previous
     * one.
     */
    public boolean beginRound(long restBytes) {
        if (lastRoundBytes > 0 && restBytes > lastRoundBytes / 2) {
            hotBytes = restBytes;
            findingsAge = 0;
        }
        lastRoundBytes = restBytes;
        return isWorthRound(restBytes);
    }

    private boolean isWorthRound(long bytes) {
        return bytes > Math.max(PAUSE_BYTES, 2 * hotBytes);
    }

    /**
     * Returns whether the tracking must continue until the next checkpoint. It costs page faults, and splits huge
     * pages.
     */
    public boolean keepsTracking() {
        return !changesMost && hotBytes <= memoryBytes / 2;
    }
}
