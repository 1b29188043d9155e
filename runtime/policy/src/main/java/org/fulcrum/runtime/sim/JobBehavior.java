package org.fulcrum.runtime.sim;

/**
 * Properties of a job that tie it to its home node, and the way in which it gets this node.
 *
 * @param forkSeconds work between two forks, in seconds; each fork brings the job home; infinite if it never forks
 * @param libraryBytes size of the mapped files that other nodes lack; each move transfers them
 * @param isScript whether short children do the job's work; the balance then moves the job only as a whole
 * @param hasBestHome whether the node that the policy chooses at the start becomes the job's home node
 */
record JobBehavior(double forkSeconds, long libraryBytes, boolean isScript, boolean hasBestHome) {
    /** A single process that only computes. */
    static final JobBehavior PLAIN = new JobBehavior(Double.POSITIVE_INFINITY, 0, false, false);
}
