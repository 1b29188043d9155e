package org.fulcrum.runtime.platform;

/**
 * Scheduling of a thread. A kernel stores these settings only for its own threads, so they must move with the thread.
 *
 * @param attributes policy, niceness and priority as a struct sched_attr (sched_setattr(2)); empty if unknown
 * @param processorMask mask of the processors on which the thread may run (sched_setaffinity(2)); empty if it may use
 *     all
 * @param timerSlackNanos max delay of its timers, in nanoseconds (PR_SET_TIMERSLACK); 0 if unknown
 */
public record ThreadScheduling(byte[] attributes, byte[] processorMask, long timerSlackNanos) {
    /** Unknown scheduling. */
    public static final ThreadScheduling NONE = new ThreadScheduling(new byte[0], new byte[0], 0);
}
