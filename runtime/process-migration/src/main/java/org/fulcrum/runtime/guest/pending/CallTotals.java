package org.fulcrum.runtime.guest.pending;

/**
 * Totals of a body's forwarded calls since the body arrived on this node.
 *
 * @param calls number of calls that were forwarded and answered
 * @param bytes number of bytes that the calls transferred in both directions
 * @param waitedNanos estimated time that the threads waited because their home node is remote, in nanoseconds
 */
public record CallTotals(long calls, long bytes, long waitedNanos) {
    /** Totals before the first call. */
    public static final CallTotals NONE = new CallTotals(0, 0, 0);
}
