package org.fulcrum.runtime.job.network;

import org.fulcrum.runtime.job.JobRefused;

/** Keeps the parts on this node in touch with the other parts of their jobs. Thread-safe. */
public interface PartPeers {
    /**
     * Announces a running copy to its peers until all have answered. Waits at most 1 s for that. The call may be
     * repeated.
     */
    void connect(PartNetwork network);

    /** Throws if a firewall would cut off a part that comes to this node. Takes 4 s per node that is not reached. */
    void requireOpenPort() throws JobRefused;
}
