package org.fulcrum.runtime.sim;

/** Watches the runs of a simulation. Several threads may call it. */
public interface RunObserver {
    /** Returns a clock in nanoseconds, for measuring the time of decisions; always 0 to measure nothing. */
    long nanos();

    /** Receives the state of a run. The simulation calls this method often. */
    default void onProgress(String policy, double simulatedSeconds, int endedJobs, int allJobs) {}

    /** Receives the end of a run. */
    default void onEnd() {}
}
