package org.fulcrum.runtime.node.jobs;

import java.util.List;

/**
 * How one node sees the checkpoint directory.
 *
 * @param directory empty if the node has none
 * @param keys the fingerprint of the keys of the seal
 * @param problems why the node cannot use the directory or some of its jobs, one line each
 * @param unsealed the number of jobs that need a key which the next step of a rotation drops
 * @param overdue the number of jobs that have been stored for 30 days
 */
public record StoreReport(
        String node, String directory, String keys, List<String> problems, int jobs, int unsealed, int overdue) {}
