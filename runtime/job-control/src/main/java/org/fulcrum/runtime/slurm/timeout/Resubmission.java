package org.fulcrum.runtime.slurm.timeout;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.slurm.SlurmJob;

/** The options of sbatch that request the resources of a job again. */
public final class Resubmission {
    private Resubmission() {}

    /**
     * Returns all options but the user and the time.
     *
     * @param excludedNodes may be empty
     * @param errorFile the job's file for Slurm's messages; empty for Slurm's default
     */
    public static List<String> optionsOf(SlurmJob job, String name, String excludedNodes, String errorFile) {
        SlurmJob.Demands demands = job.demands().perNode();
        List<String> options = new ArrayList<>(List.of(
                "--nodes=" + Math.max(1, job.demands().nodeCount()),
                "--ntasks-per-node=1",
                demands.isExclusive() ? "--exclusive" : "--cpus-per-task=" + demands.processors(),
                "--open-mode=append"));
        add(options, "--mem=", demands.memoryBytes() == 0 ? "" : (demands.memoryBytes() >> 20) + "M");
        add(options, "--partition=", demands.partition());
        add(options, "--account=", job.owner().account());
        add(options, "--qos=", job.owner().qos());
        add(options, "--constraint=", demands.constraint());
        add(options, "--licenses=", demands.licences());
        add(options, "--exclude=", excludedNodes);
        add(options, "--nice=", job.nice() > 0 ? Integer.toString(job.nice()) : "");
        add(options, "--job-name=", name);
        add(options, "--chdir=", job.streams().directory());
        add(options, "--output=", errorFile.replace("%", "%%"));
        return options;
    }

    private static void add(List<String> options, String option, String value) {
        if (!value.isEmpty()) {
            options.add(option + value);
        }
    }
}
