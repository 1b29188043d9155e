package org.fulcrum.runtime.slurm.requeue.ticket;

import java.util.Optional;
import org.fulcrum.runtime.slurm.SlurmJob;

/** Why a job needs Fulcrum, as its {@link Ticket} shows. */
public enum JobDependence {
    STORED,
    IN_HANDOVER,
    PROTECTED;

    /** Returns empty for a job that runs without protection. Such a job may have no ticket, even if it has moved. */
    public static Optional<JobDependence> of(SlurmJob job) {
        return Ticket.of(job).flatMap(ticket -> {
            if (ticket.isOpen()) {
                return Optional.of(ticket.state() == Ticket.State.MOVING ? IN_HANDOVER : STORED);
            }
            return Optional.of(PROTECTED).filter(_ -> ticket.isProtected());
        });
    }
}
