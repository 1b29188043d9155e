package org.fulcrum.runtime.slurm.node;

import com.google.gson.Gson;
import java.util.List;

/**
 * What a home node sends a host about one Slurm job. The names of the components are keys in JSON.
 *
 * @param isAllocated whether the host belongs to the job's allocation
 * @param processors number of the job's processors at home; 0 if unknown
 * @param memoryBytes the job's memory limit at home; 0 for none
 * @param pids the processes that run on the host or will move there
 * @param suspended those among them that Slurm has frozen
 */
record JobLimits(
        String slurmId,
        boolean isAllocated,
        int processors,
        long memoryBytes,
        List<Integer> pids,
        List<Integer> suspended) {
    static final Gson GSON = new Gson();

    /**
     * The host's answer about one process.
     *
     * @param body differs for each stay on the host
     * @param cpuSeconds processor time during this stay
     */
    record Usage(int pid, long body, double cpuSeconds, long residentBytes) {}
}
