package org.fulcrum.runtime.core.residency;

import java.util.Optional;

/**
 * A move during which one part of a multi-node job releases its file locks. No other part may run meanwhile. Messages
 * and records have these fields in this order.
 *
 * @param position the position of the moving part
 * @param newHome empty for a hibernation
 */
public record LockRelease(int position, String moveId, String oldHome, String newHome) {
    /** Stands for the hibernations of all parts that are stored with locks. */
    public static final LockRelease OF_STORED_PARTS = new LockRelease(0, "", "", "");

    /** Returns whether the locks stay free until the part resumes from the checkpoint directory. */
    public boolean isHibernation() {
        return newHome.isEmpty();
    }

    /**
     * Returns whether a migration has ended, so that a copy has the locks. A node takes the locks before it stores that
     * its copy runs. The state of a node that does not answer is empty.
     */
    public static boolean hasEnded(Optional<JobHandover> oldHome, Optional<JobHandover> newHome) {
        return newHome.equals(Optional.of(JobHandover.RUNNING))
                || oldHome.filter(state -> switch (state) {
                            case KEPT, UNKNOWN -> true;
                            // An administrator can drop the old copy before the new one runs.
                            case LEFT -> !newHome.equals(Optional.of(JobHandover.PREPARED));
                            default -> false;
                        })
                        .isPresent();
    }
}
