package org.fulcrum.bench.use;

/**
 * The processor time of a node, in seconds.
 *
 * @param jobs of all processes but the runtime
 * @param calls of the runtime's threads that forward system calls
 * @param runtime of the rest of the runtime, which includes the moves
 */
public record NodeTimes(double jobs, double calls, double runtime) {
    static final NodeTimes NONE = new NodeTimes(0, 0, 0);

    NodeTimes plus(NodeTimes other) {
        return new NodeTimes(jobs + other.jobs, calls + other.calls, runtime + other.runtime);
    }

    NodeTimes minus(NodeTimes other) {
        return new NodeTimes(jobs - other.jobs, calls - other.calls, runtime - other.runtime);
    }

    /** Returns the sum of all three parts. */
    public double all() {
        return jobs + calls + runtime;
    }
}
