package org.fulcrum.runtime.slurm.history;

import java.util.List;

/**
 * One allocation in Slurm's accounting. Times are in seconds since 1970. A text is empty if its column is missing.
 *
 * @param eligible the time since which the job could have started
 * @param limitSeconds 0 if the job has no limit of its own
 * @param mebibytes the memory on all nodes together
 * @param nodes the numbers of its nodes, which count from 0 in the order of their first use
 */
record AccountedJob(
        String id,
        String user,
        String partition,
        boolean hasTimedOut,
        long eligible,
        long start,
        long runSeconds,
        long limitSeconds,
        int cpus,
        long mebibytes,
        boolean hasDevices,
        List<Integer> nodes) {}
