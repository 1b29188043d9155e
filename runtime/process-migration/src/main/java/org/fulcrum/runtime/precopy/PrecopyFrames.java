package org.fulcrum.runtime.precopy;

/**
 * Types of the frames on a connection for pre-copied pages (docs/engineers/precopy.md). The sequence is the pid in the
 * job, or 0 for a single process. A job's shared memory and scratch files use the job's own connection instead.
 *
 * <pre>
 * AREAS   list of (start, end long · flags int) · PageRuns of the ranges that have content
 * PAGES   at most 256 KiB of content · address and size of each range, long · number of ranges, long
 * FAILED  cause text
 * </pre>
 */
final class PrecopyFrames {
    /** Source to target: the areas and pages of a process. The answer is {@link #DONE} or {@link #DECLINED}. */
    static final int AREAS = 1;

    /** Source to target: the contents of some ranges, then address and size of each, and then their number. */
    static final int PAGES = 2;

    /** Source to target: answer with {@link #DONE} when all earlier frames of this connection are stored. */
    static final int FLUSH = 3;

    static final int DONE = 4;

    /** Target to source: the process cannot get the mappings, so its memory must travel in the pause. */
    static final int DECLINED = 5;

    /** Target to source: the move has failed. Contains the cause. */
    static final int FAILED = 6;

    /** Size of the address and the size of one range, in bytes. */
    static final int RANGE_BYTES = 2 * Long.BYTES;

    private PrecopyFrames() {}
}
