package org.fulcrum.runtime.api.request;

/**
 * The options of a drain that gives all jobs new homes.
 *
 * @param deadlineSeconds time until the switch-off; 0 for none
 * @param hibernates stores the jobs for which no node has room
 * @param onlyCloses lets the jobs stay for now
 * @param keepSeconds max time for which a stored Slurm job keeps its nodes
 */
public record DrainOptions(
        int deadlineSeconds,
        boolean nohup,
        boolean hibernates,
        boolean onlyCloses,
        int keepSeconds,
        boolean resetsConnections) {
    /** Closes a node, and moves no job. */
    public static final DrainOptions CLOSE = new DrainOptions(0, false, false, true, 0, false);

    /** Returns the options of a drain without a deadline. */
    public static DrainOptions hibernating(boolean hibernates) {
        return new DrainOptions(0, false, hibernates, false, 0, false);
    }

    /** Returns a copy with another deadline. */
    public DrainOptions withDeadlineSeconds(int seconds) {
        return new DrainOptions(seconds, nohup, hibernates, onlyCloses, keepSeconds, resetsConnections);
    }

    /** Returns a copy with another value of {@link #keepSeconds}. */
    public DrainOptions withKeepSeconds(int seconds) {
        return new DrainOptions(deadlineSeconds, nohup, hibernates, onlyCloses, seconds, resetsConnections);
    }
}
