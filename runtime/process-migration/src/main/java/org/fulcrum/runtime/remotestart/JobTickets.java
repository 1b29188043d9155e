package org.fulcrum.runtime.remotestart;

import java.util.OptionalInt;
import org.fulcrum.runtime.security.Identity;

/** Opens the stream port for remote starts. Thread-safe. */
public interface JobTickets {
    /**
     * Returns a ticket with which one job of this owner can start within 60 s, for a caller on a node.
     *
     * @param caretakerPid for the first part of a job with a job network, the process that has its namespaces
     */
    JobTicket expect(JobOwner owner, Identity callerNode, OptionalInt caretakerPid);
}
