package org.fulcrum.runtime.jobmanager.fence;

import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.core.residency.FenceVerdict;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.store.CheckpointFiles;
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
        long epoch = entry.label().orElseThrow().job().epoch();
        return (hasEnded || entry.hasExpired(epoch))
                && !entry.hasNodeOff(epoch, label.job().position());
    }

    /**
     * Returns this checkpoint as the home of each part sees it. Until the first checkpoint after a restart, the label
     * does not know the homes of the further parts.
     */
    public Stream<ListedCheckpoint> ofAllParts() {
        boolean knowsHomes = label.checkpoint().getFirst().firstLog()
                != CheckpointFiles.firstNumberIn(label.job().epoch());
        return Stream.concat(
                Stream.of(this),
                label.parts().stream()
                        .filter(_ -> knowsHomes)
                        .map(part -> new ListedCheckpoint(
                                entry,
                                part,
                                new ImageLease(lease.stage(), lease.move(), part.node(), lease.renewal()),
                                hasEnded,
                                isOverdue)));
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
