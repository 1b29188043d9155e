package org.fulcrum.runtime.lifecycle;

/**
 * The load of a job, and the work that its loss would waste.
 *
 * @param bytes memory that no file backs
 * @param demand number of running processes, at least 1
 */
public record JobSize(long bytes, long demand, double computedSeconds) {
    /** Returns the work that each migrated byte saves. */
    public double secondsPerByte() {
        return computedSeconds / Math.max(1, bytes);
    }
}
