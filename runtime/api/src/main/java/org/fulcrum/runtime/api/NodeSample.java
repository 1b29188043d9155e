package org.fulcrum.runtime.api;

import java.time.Instant;

/**
 * The figures of one node at one time in the past.
 *
 * @param time time of the sample
 * @param cpuCount number of processors
 * @param demand number of processors that the node's processes wanted
 * @param memoryTotalBytes memory of the node, bytes
 * @param memoryUsedBytes memory in use, bytes
 * @param memoryStall part of the time in which a task waited for memory, 0 to 1; negative when unknown
 */
public record NodeSample(
        Instant time,
        double cpuCount,
        double demand,
        long memoryTotalBytes,
        long memoryUsedBytes,
        double memoryStall) {}
