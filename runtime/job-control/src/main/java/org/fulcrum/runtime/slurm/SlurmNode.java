package org.fulcrum.runtime.slurm;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.member.config.SlurmRules;

/**
 * A node, as Slurm's controller reports it.
 *
 * @param states base state and flags, such as {@code MIXED} and {@code DRAIN}
 * @param processors the processors that jobs can get
 * @param freeBytes memory that Slurm has not allocated
 * @param isExclusive whether only one user may have jobs on the node now
 * @param reason why the node is drained or down; may be empty
 */
public record SlurmNode(
        String name,
        Set<String> states,
        int processors,
        int allocatedProcessors,
        int threadsPerCore,
        long memoryBytes,
        long freeBytes,
        boolean isExclusive,
        Set<String> partitions,
        Set<String> features,
        String reason) {
    /** A part of the reason of each drain that Fulcrum orders. */
    public static final String OWN_REASON = "fulcrum drain --jobs";

    private static final Set<String> CLOSED = Set.of("DRAIN", "DOWN", "FAIL", "MAINTENANCE", "MAINT");
    private static final Set<String> UNUSABLE =
            Set.of("NOT_RESPONDING", "POWERED_DOWN", "POWERING_DOWN", "FUTURE", "UNKNOWN");
    private static final Set<String> REBOOT = Set.of("REBOOT", "REBOOT_REQUESTED", "REBOOT_ISSUED");
    private static final Set<String> POWER_DOWN = Set.of("POWER_DOWN", "POWERING_DOWN");
    private static final Set<String> BASE = Set.of("IDLE", "MIXED", "ALLOCATED", "DOWN", "FUTURE", "UNKNOWN");
    private static final Pattern REASON = Pattern.compile(" Reason=(.*?)( \\[\\S+@\\S+]|$)");

    /** Reads a line of {@code scontrol --oneliner show node}. */
    public static SlurmNode parse(String line) {
        Map<String, String> fields = fieldsOf(line);
        ToLongFunction<String> number =
                key -> KernelText.number(fields.getOrDefault(key, "")).orElse(0);
        long memoryMebibytes = number.applyAsLong("RealMemory") - number.applyAsLong("MemSpecLimit");
        Matcher reason = REASON.matcher(line);
        return new SlurmNode(
                fields.getOrDefault("NodeName", ""),
                words(fields.getOrDefault("State", "")),
                (int) number.applyAsLong(fields.containsKey("CPUEfctv") ? "CPUEfctv" : "CPUTot"),
                (int) number.applyAsLong("CPUAlloc"),
                (int) Math.max(1, number.applyAsLong("ThreadsPerCore")),
                memoryMebibytes << 20,
                Math.max(0, memoryMebibytes - number.applyAsLong("AllocMem")) << 20,
                !fields.getOrDefault("Owner", "N/A").equals("N/A"),
                words(fields.getOrDefault("Partitions", "")),
                words(fields.getOrDefault("ActiveFeatures", "").replace("(null)", "")),
                reason.find() ? reason.group(1) : "");
    }

    /** Returns the first value of each key in a line of scontrol. */
    static Map<String, String> fieldsOf(String line) {
        Map<String, String> fields = new HashMap<>();
        Pattern.compile("(?:^| )(\\w+)=(\\S*)")
                .matcher(line)
                .results()
                .forEach(field -> fields.putIfAbsent(field.group(1), field.group(2)));
        return fields;
    }

    /** Returns the names in a list or in an expression of features. */
    public static Set<String> words(String text) {
        return Pattern.compile("[^\\w.=-]+")
                .splitAsStream(text)
                .filter(word -> !word.isEmpty())
                .collect(Collectors.toSet());
    }

    /** Returns the base state and then the flags, such as {@code mixed+drain}. */
    public String describeState() {
        return states.stream()
                .sorted(Comparator.comparing((String state) -> !BASE.contains(state))
                        .thenComparing(state -> state))
                .collect(Collectors.joining("+"))
                .toLowerCase(Locale.ROOT);
    }

    /** Returns whether an administrator or a failure has taken the node out of service. */
    public boolean isClosed() {
        return states.stream().anyMatch(CLOSED::contains);
    }

    /** Returns whether the node is drained, or will be when its jobs have ended. */
    public boolean isDrained() {
        return states.contains("DRAIN");
    }

    /** Returns whether Fulcrum itself has drained the node. */
    public boolean isDrainedByFulcrum() {
        return isDrained() && reason.contains(OWN_REASON);
    }

    /** Returns whether the node will still be out of service after Fulcrum has ended its own drain. */
    public boolean staysClosed() {
        return isClosed() && !isDrainedByFulcrum();
    }

    /** Returns whether Slurm will reboot the machine as soon as the node has no allocation. */
    public boolean awaitsReboot() {
        return states.stream().anyMatch(REBOOT::contains);
    }

    /** Returns whether Slurm will switch the machine off as soon as the node has no allocation. */
    public boolean awaitsPowerDown() {
        return states.stream().anyMatch(POWER_DOWN::contains);
    }

    /** Returns whether Slurm will reboot the machine, or switch it off, as soon as the node has no allocation. */
    public boolean awaitsShutdown() {
        return awaitsReboot() || awaitsPowerDown();
    }

    /** Returns whether the node's slurmd is in contact with the controller. */
    public boolean responds() {
        return states.stream().noneMatch(UNUSABLE::contains);
    }

    /** Returns whether the node has an allocation, or still runs the Epilog of one. */
    public boolean hasJobs() {
        return allocatedProcessors > 0 || states.contains("COMPLETING");
    }

    /** Returns whether the idle processors are kept for a job that waits. */
    public boolean isPlanned() {
        return states.contains("PLANNED");
    }

    /** Returns whether a job from another node could start on this node now. */
    public boolean fits(SlurmJob.Demands job, SlurmNode from) {
        return !isClosed()
                && !isExclusive
                && !awaitsShutdown()
                && responds()
                && partitions.contains(job.partition())
                && words(job.constraint()).stream()
                        .filter(from.features::contains)
                        .allMatch(features::contains)
                && processors - allocatedProcessors >= (job.isExclusive() ? processors : job.processors())
                && freeBytes >= job.memoryBytes();
    }

    /** Returns why this node must be emptied. */
    public Optional<String> causeToEmpty(SlurmRules rules) {
        if (rules.followsReboots() && awaitsShutdown()) {
            return Optional.of(awaitsReboot() ? "Slurm will reboot the node" : "Slurm will power the node down");
        }
        // A reboot with ASAP drains the node, too.
        return rules.followsDrains() && isDrained() && !awaitsShutdown() && !isDrainedByFulcrum()
                ? Optional.of("Slurm has drained the node: " + reason())
                : Optional.empty();
    }
}
