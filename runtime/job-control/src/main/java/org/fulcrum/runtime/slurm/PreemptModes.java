package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The jobs that a preemption requeues.
 *
 * @param isByQos whether the QOS of a job decides, instead of its partition
 * @param names the QOS or the partitions with {@code PreemptMode=REQUEUE}
 */
public record PreemptModes(boolean isByQos, List<String> names) {
    /** Asks the controller. */
    public static PreemptModes read(SlurmController slurm) throws IOException {
        SlurmSettings settings = slurm.settings();
        return settings.get("PreemptType").endsWith("qos")
                ? ofQos(
                        slurm.run("scontrol", "--oneliner", "show", "assoc_mgr", "flags=qos"),
                        settings.get("PreemptMode"))
                : new PreemptModes(
                        false,
                        slurm.partitions().stream()
                                .filter(SlurmPartition::requeuesPreemptedJobs)
                                .map(SlurmPartition::name)
                                .toList());
    }

    /** Reads the controller's list of QOS. It shows {@code OFF} for a QOS that has the mode of the cluster. */
    static PreemptModes ofQos(String output, String clusterMode) {
        return new PreemptModes(
                true,
                Pattern.compile("(?ms)^QOS=(\\S+)\\(\\d+\\).*?PreemptMode=(\\S+)")
                        .matcher(output)
                        .results()
                        .filter(qos -> (qos.group(2).equals("OFF") ? clusterMode : qos.group(2)).contains("REQUEUE"))
                        .map(qos -> qos.group(1))
                        .toList());
    }

    /** Returns whether a preemption would requeue a job. */
    public boolean requeues(SlurmJob job) {
        return job.isRequeueable()
                && names.contains(isByQos ? job.owner().qos() : job.demands().partition());
    }

    /** Returns the running jobs that Slurm is preempting, and will requeue. Asks the controller at most once. */
    public List<SlurmJob> preemptedJobs(SlurmController slurm) throws IOException {
        return names.isEmpty()
                ? List.of()
                : slurm
                        .jobs("--states=RUNNING", (isByQos ? "--qos=" : "--partition=") + String.join(",", names))
                        .stream()
                        .filter(job -> job.isPreempted() && requeues(job))
                        .toList();
    }
}
