package org.fulcrum.runtime.jobmanager.fence;

import java.util.Optional;
import org.fulcrum.runtime.core.residency.FenceVerdict;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;

/**
 * The checkpoint of a protected job, as one listing has shown it. The job's user can change the lease, but not the
 * label.
 *
 * @param hasEnded whether the lease has just ended
 * @param isOverdue whether several renewals of the lease are missing
 */
public record ListedCheckpoint(
        StoreEntry entry, StoredJob label, ImageLease lease, boolean hasEnded, boolean isOverdue) {

    /** Returns whether the job has died at the node of its label, and nothing proves that this node is off. */
    boolean lacksProof() {
        long epoch = label.job().epoch();
        return (hasEnded || entry.hasExpired(epoch)) && !entry.hasNodeOff(epoch);
    }

    /**
     * Returns the state of the job's copy on a node. A withdrawn lease of another node proves nothing: the job may have
     * moved.
     */
    Optional<FenceVerdict.Copy> copyOn(String node) {
        boolean isThere = lease.node().equals(node);
        if (lease.stage() == ImageLease.Stage.WITHDRAWN) {
            return Optional.of(FenceVerdict.Copy.UNPROTECTED).filter(_ -> isThere);
        }
        if (!isThere || !lease.expires() || hasEnded) {
            return Optional.of(FenceVerdict.Copy.ENDED);
        }
        return Optional.of(isOverdue ? FenceVerdict.Copy.OVERDUE : FenceVerdict.Copy.RENEWING);
    }
}
