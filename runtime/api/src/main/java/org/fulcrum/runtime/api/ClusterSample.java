package org.fulcrum.runtime.api;

import java.time.Instant;

/**
 * The totals of the local site at one time in the past.
 *
 * @param time time of the sample
 * @param nodes number of nodes that were present
 * @param cpuCount number of their processors
 * @param demand number of processors that their processes wanted
 * @param memoryTotalBytes their memory, bytes
 * @param memoryUsedBytes their memory in use, bytes
 * @param programs number of managed programs
 * @param moves number of moves that have ended since the previous sample
 * @param failedMoves number of these moves that were refused or failed
 */
public record ClusterSample(
        Instant time,
        int nodes,
        double cpuCount,
        double demand,
        long memoryTotalBytes,
        long memoryUsedBytes,
        int programs,
        int moves,
        int failedMoves) {}
