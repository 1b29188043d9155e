package org.fulcrum.runtime.slurm;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.input.Durations;
import org.fulcrum.runtime.linux.proc.KernelText;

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

    /** Returns the key of a setting with which the partition would not start a job again. */
    public Optional<String> keyAgainst(SlurmJob job) {
        String qos = job.owner().qos();
        if (lists("DenyAccounts", job.owner().account())) {
            return Optional.of("DenyAccounts");
        }
        if (lists("DenyQos", qos)) {
            return Optional.of("DenyQos");
        }
        if (!qos.isEmpty() && !get("AllowQos").matches("|ALL") && !lists("AllowQos", qos)) {
            return Optional.of("AllowQos");
        }
        return Optional.empty();
    }

    /**
     * Returns whether only Slurm can tell if the partition still admits a job. A QOS or a parent account may allow it.
     */
    public boolean mayRefuse(SlurmJob job) {
        int nodes = job.demands().nodeCount();
        return !get("AllowGroups").matches("|ALL")
                || !get("AllowAccounts").matches("|ALL")
                        && !lists("AllowAccounts", job.owner().account())
                || nodes > KernelText.number(get("MaxNodes")).orElse(nodes)
                || nodes < KernelText.number(get("MinNodes")).orElse(nodes);
    }

    /** Returns whether a job of this partition has a longer time limit than the partition now allows. */
    public boolean isTooShortFor(SlurmJob job) {
        return name().equals(job.demands().partition())
                && Durations.parseMinutes(get("MaxTime"))
                        .filter(max -> max.toMinutes() < job.times().limitMinutes())
                        .isPresent();
    }

    private boolean lists(String key, String name) {
        return !name.isEmpty() && Stream.of(get(key).split(",")).anyMatch(name::equalsIgnoreCase);
    }

    /** Returns whether preemption requeues the jobs of this partition. */
    public boolean requeuesPreemptedJobs() {
        return get("PreemptMode").contains("REQUEUE");
    }
}
