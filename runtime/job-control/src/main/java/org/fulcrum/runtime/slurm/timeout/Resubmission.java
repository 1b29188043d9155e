package org.fulcrum.runtime.slurm.timeout;

import static org.fulcrum.runtime.slurm.Placeholder.addUnlessEmpty;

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
        addUnlessEmpty(options, "--mem=", demands.memoryBytes() == 0 ? "" : (demands.memoryBytes() >> 20) + "M");
        addUnlessEmpty(options, "--partition=", demands.partition());
        addUnlessEmpty(options, "--account=", job.owner().account());
        addUnlessEmpty(options, "--qos=", job.owner().qos());
        addUnlessEmpty(options, "--constraint=", demands.constraint());
        addUnlessEmpty(options, "--licenses=", demands.licences());
        addUnlessEmpty(options, "--exclude=", excludedNodes);
        addUnlessEmpty(options, "--nice=", job.nice() > 0 ? Integer.toString(job.nice()) : "");
        addUnlessEmpty(options, "--job-name=", name);
        addUnlessEmpty(options, "--chdir=", job.streams().directory());
        addUnlessEmpty(options, "--output=", errorFile.replace("%", "%%"));
        return options;
    }
}
