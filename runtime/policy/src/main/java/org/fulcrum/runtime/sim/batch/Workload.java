package org.fulcrum.runtime.sim.batch;

import java.util.List;
import org.fulcrum.runtime.core.room.Demand;
import org.fulcrum.runtime.core.room.Resources;

/**
 * The nodes and the jobs of a batch system.
 *
 * @param nodes the sizes of the nodes, in the order in which the scheduler fills them
 * @param jobs in the order of their arrival. Each must fit the empty cluster.
 */
public record Workload(List<Resources> nodes, List<Job> jobs) {
    /** A job. Its arrival is in seconds since any origin, and its limit is at least its run time. */
    public record Job(long arrival, long runSeconds, long limitSeconds, Demand demand, int user, boolean canMigrate) {}

    /** Returns the time from the first arrival to the last. */
    long spanSeconds() {
        return jobs.isEmpty() ? 0 : jobs.getLast().arrival - jobs.getFirst().arrival;
    }
}
