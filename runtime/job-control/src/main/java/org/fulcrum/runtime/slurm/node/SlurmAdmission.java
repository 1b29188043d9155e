package org.fulcrum.runtime.slurm.node;

import java.util.Optional;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.move.rules.Reservation;

/** Decides whether Slurm leaves room on this node for work from outside. The decisions do not block. */
public interface SlurmAdmission {
    /** Returns why a guest may not arrive. */
    Optional<String> guestRefusal(Reservation.Request request);

    /** Returns why a job without an allocation may not get its home on this node. */
    Optional<String> homeRefusal();

    /** Passes an order on to Slurm, and returns what other nodes will see. Waits at most 2 s. */
    default NodeAvailability afterOrder(NodeAvailability own) {
        return own;
    }
}
