package org.fulcrum.runtime.node.jobs;

import java.util.List;
import java.util.Objects;

/**
 * How one node sees the checkpoint directory.
 *
 * @param directory empty if the node has none
 * @param keys the fingerprint of the keys of the seal
 * @param problems why the node cannot use the directory or some of its jobs, one line each
 * @param unsealed the number of jobs that need a key which the next step of a rotation drops
 * @param overdue the number of jobs that have been stored for 30 days
 * @param leaseWarnings one line if the lease is too short for the file system
 */
public record StoreReport(
        String node,
        String directory,
        String keys,
        List<String> problems,
        int jobs,
        int unsealed,
        int overdue,
        List<String> leaseWarnings) {
    /** Nodes of release 0.3 send no warnings. */
    public StoreReport {
        leaseWarnings = Objects.requireNonNullElse(leaseWarnings, List.of());
    }
}
