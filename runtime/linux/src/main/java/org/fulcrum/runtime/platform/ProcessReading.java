package org.fulcrum.runtime.platform;

/**
 * Resources that a process uses on this node.
 *
 * @param uid user id of the owner
 * @param command command line, at most 256 characters
 * @param threads number of threads
 * @param cpuPercent CPU time used since the previous reading, in percent of one core; 0 in the first reading
 * @param demand number of processors that the process would use without competition. It is the time that its threads
 *     ran or waited for a processor, as a mean over about 3 s. The first reading is the mean since its start.
 * @param cpuSeconds CPU time used since its start on this node, in seconds
 * @param residentBytes memory that would be resident if there were enough: resident and swapped-out memory, in bytes
 * @param aliveMillis time since its start on this node, in milliseconds
 */
public record ProcessReading(
        int uid,
        String command,
        int threads,
        double cpuPercent,
        double demand,
        double cpuSeconds,
        long residentBytes,
        long aliveMillis) {}
