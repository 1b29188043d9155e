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
    private boolean outrunsBuffers;
    private int findingsAge;
    private long lastRoundBytes;
    private long memoryBytes;

    /** Begins a checkpoint of this much memory. Returns whether writes must be tracked during it. */
    public boolean begin(long bytes) {
        if (++findingsAge >= FINDINGS_LIFETIME) {
            hotBytes = 0;
            changesMost = false;
            outrunsBuffers = false;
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
     * Begins the next round to the disk, or returns false after the last one. Each round is at most half of the
     * previous one, apart from the memory by which the job has grown.
     */
    public boolean beginRound(long storedBytes, long restBytes) {
        long grownBytes = Math.max(0, storedBytes + restBytes - memoryBytes);
        memoryBytes += grownBytes;
        if (lastRoundBytes > 0 && restBytes - grownBytes > lastRoundBytes / 2) {
            hotBytes = restBytes - grownBytes;
            findingsAge = 0;
        }
        lastRoundBytes = restBytes;
        return isWorthRound(restBytes);
    }

    /**
     * Returns whether a last round should go into the buffers, where it does not wait for the disk. The buffers must
     * still have room for the pause if the job changes all of these pages again.
     */
    public boolean isWorthBufferedRound(long restBytes, long bufferBytes) {
        return !outrunsBuffers && restBytes > PAUSE_BYTES && restBytes <= bufferBytes / 2;
    }

    /** If this round has halved the rest, the disk was slow, and the memory is not hot. */
    public void endBufferedRound(long roundBytes, long restBytes) {
        if (restBytes > roundBytes / 2) {
            outrunsBuffers = true;
            findingsAge = 0;
        } else {
            hotBytes = 0;
        }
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
