package org.fulcrum.runtime.scheduling;

/**
 * Recognizes when a new program has loaded its libraries and modules. An interpreter makes thousands of calls for files
 * at its start. Away from home, these calls would cost the home node more than the program itself does. Not
 * thread-safe.
 */
final class LoadingDetector {
    /** The start is over when the program has used this much CPU time with at most {@link #MAX_QUIET_CALLS} calls. */
    private static final long QUIET_MILLIS = 70;

    /** The same for a program that has had children. Its start may include another fork, which would bring it home. */
    private static final long QUIET_MILLIS_AFTER_CHILDREN = 200;

    private static final long MAX_QUIET_CALLS = 3;

    /** CPU time after which the start is over in any case, because some programs read and write all the time. */
    private static final long MAX_MILLIS = 1_000;

    private long quietSinceMillis;
    private long callsBefore;

    /**
     * Takes a new measurement, and returns whether the start is over.
     *
     * @param usedMillis CPU time of the program so far
     * @param calls number of its reads and writes so far
     */
    boolean isOver(long usedMillis, long calls, boolean hadChildren) {
        if (calls - callsBefore > MAX_QUIET_CALLS) {
            callsBefore = calls;
            quietSinceMillis = usedMillis;
        }
        return usedMillis - quietSinceMillis >= (hadChildren ? QUIET_MILLIS_AFTER_CHILDREN : QUIET_MILLIS)
                || usedMillis >= MAX_MILLIS;
    }
}
