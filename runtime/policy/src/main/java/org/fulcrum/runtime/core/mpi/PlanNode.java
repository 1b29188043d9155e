package org.fulcrum.runtime.core.mpi;

/**
 * A node in the plan for one job.
 *
 * @param otherLoad demand of all processes that are no ranks of the job, in CPUs
 * @param roomBytes memory that arriving ranks may take; negative if the node accepts none
 * @param linkSpeed bytes per second that the node's link carries in each direction
 * @param moveSpeed bytes per second of a migration to the node
 */
record PlanNode(
        String name,
        double cores,
        double speed,
        double otherLoad,
        double roomBytes,
        double linkSpeed,
        double moveSpeed) {
    /** Time that a message between two nodes costs its rank, without the transfer of its bytes. */
    private static final double MESSAGE_SECONDS = 20e-6;

    /**
     * Returns how long the node needs for some ranks. The threads share the CPUs with other programs, and the thread
     * with the most work finishes last.
     *
     * @param work sum of the ranks' work, in seconds on a CPU of speed 1
     * @param longest the most work of one thread
     */
    double computingSeconds(double threads, double work, double longest) {
        double cpusOfAll = threads * Math.min(1, cores / (threads + otherLoad));
        double cpuOfLast = Math.min(1, cores / (1 + otherLoad));
        return Math.max(work / cpusOfAll, longest / cpuOfLast) / speed;
    }

    /** Returns how long some ranks need for their traffic with other nodes. */
    double linkSeconds(double threads, double bytes, double messages) {
        return bytes / linkSpeed + MESSAGE_SECONDS * messages / threads;
    }

    PlanNode withOtherLoad(double cpus) {
        return new PlanNode(name, cores, speed, cpus, roomBytes, linkSpeed, moveSpeed);
    }

    /** Returns how much work the node does per second if a job uses all its CPUs. */
    double capacity() {
        return 1 / computingSeconds(Math.ceil(cores), 1, 0);
    }
}
