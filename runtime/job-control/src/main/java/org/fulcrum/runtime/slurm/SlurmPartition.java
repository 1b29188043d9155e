package org.fulcrum.runtime.slurm;

import java.util.Map;
import org.fulcrum.runtime.input.Durations;

/** A partition, as {@code scontrol --oneliner show partition} prints it. */
public record SlurmPartition(Map<String, String> fields) {
    static SlurmPartition parse(String line) {
        return new SlurmPartition(SlurmNode.fieldsOf(line));
    }

    /** Returns the value of a key, or the empty text. */
    public String get(String key) {
        return fields.getOrDefault(key, "");
    }

    /** Returns the name. */
    public String name() {
        return get("PartitionName");
    }

    /** Returns whether Slurm starts the jobs that wait in this partition. */
    public boolean startsJobs() {
        return get("State").equals("UP") || get("State").equals("DRAIN");
    }

    /** Returns whether a job of this partition has a longer time limit than the partition now allows. */
    public boolean isTooShortFor(SlurmJob job) {
        return name().equals(job.demands().partition())
                && Durations.parseMinutes(get("MaxTime"))
                        .filter(max -> max.toMinutes() < job.times().limitMinutes())
                        .isPresent();
    }

    /** Returns whether preemption requeues the jobs of this partition. */
    public boolean requeuesPreemptedJobs() {
        return get("PreemptMode").contains("REQUEUE");
    }
}
