package org.fulcrum.runtime.node.slurm;

import java.util.Optional;
import org.fulcrum.runtime.move.rules.Reservation;

/** Decides whether Slurm leaves room on this node for work from outside. Implementations do not block. */
public interface SlurmAdmission {
    /** Returns why a guest may not arrive. */
    Optional<String> guestRefusal(Reservation.Request request);

    /** Returns why a job without an allocation may not get its home on this node. */
    Optional<String> homeRefusal();
}
