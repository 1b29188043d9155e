package org.fulcrum.runtime.lifecycle;

import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.scheduling.JobDrainOrder;

/**
 * The facts that concern all jobs of a node.
 *
 * @param drain the order with which all jobs must leave
 * @param listing empty without images, and while the checkpoint directory cannot be read
 * @param outdatedInSlurm the stored jobs whose records in Slurm need a change, or have been cancelled
 */
public record SharedFacts(Optional<JobDrainOrder> drain, Optional<Listing> listing, Set<String> outdatedInSlurm) {
    static final SharedFacts NONE = new SharedFacts(Optional.empty(), Optional.empty(), Set.of());

    /**
     * The site at the latest listing of the checkpoint directory.
     *
     * @param millis the start of the listing, by {@code NodeClock.millis}
     * @param epochMillis its end, in milliseconds since 1970
     * @param maxFreeBytes the most memory that an open node has reported
     */
    public record Listing(long millis, long epochMillis, Set<String> presentNodes, long maxFreeBytes) {}

    /** Returns these facts with another drain. */
    public SharedFacts withDrain(Optional<JobDrainOrder> next) {
        return new SharedFacts(next, listing, outdatedInSlurm);
    }

    /** Returns these facts with another answer of Slurm. */
    public SharedFacts withOutdatedInSlurm(Set<String> next) {
        return new SharedFacts(drain, listing, next);
    }

    /** Returns these facts with another listing. */
    public SharedFacts withListing(Optional<Listing> next) {
        return new SharedFacts(drain, next, outdatedInSlurm);
    }
}
