package org.fulcrum.runtime.platform;

/**
 * A range of consecutive pages that are sent between nodes.
 *
 * @param start first address
 * @param end first address after the range
 */
public record PageRun(long start, long end) {
    /** Returns the size in bytes. */
    public long length() {
        return end - start;
    }
}
