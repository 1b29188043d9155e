package org.fulcrum.runtime.cluster.message;

import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.ProcessKey;

/**
 * A body in the report of its host, with its resource use measured on the host.
 *
 * @param key the process that the body belongs to
 * @param threads number of threads
 * @param cpuPercent CPU use over the last second, in percent of one core
 * @param demand processors that the body would use if no other process was running, mean over about 3 s
 * @param cpuSeconds CPU time used on this host, in seconds
 * @param residentBytes memory, resident or swapped out, in bytes
 * @param residentMillis time since the body arrived at this host, in milliseconds
 * @param calls system calls that the body forwards to its home node
 */
public record GuestReport(
        ProcessKey key,
        int threads,
        double cpuPercent,
        double demand,
        double cpuSeconds,
        long residentBytes,
        long residentMillis,
        CallTraffic calls) {}
