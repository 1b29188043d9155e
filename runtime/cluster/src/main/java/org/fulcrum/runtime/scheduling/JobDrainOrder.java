package org.fulcrum.runtime.scheduling;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.fulcrum.runtime.api.OperatorException;

/**
 * The options of a drain that gives all jobs new homes.
 *
 * @param nohup frees all jobs from their terminals and pipes on this node
 * @param deadline time at which the machine will be switched off
 * @param hibernates stores the jobs for which no node has room
 * @param freed the jobs that an operator has freed singly, by the subjects of their needs
 * @param onlyCloses closes the node, but moves only the freed jobs
 * @param keepSeconds max time for which a stored Slurm job keeps its nodes; 0 if the node may stay closed
 */
public record JobDrainOrder(
        boolean nohup,
        Optional<Instant> deadline,
        boolean hibernates,
        Set<String> freed,
        boolean onlyCloses,
        int keepSeconds,
        boolean resetsConnections) {
    /** The value of {@link #keepSeconds} for a power-off. It exceeds the downtime of any reboot. */
    public static final Duration KEEP_DURING_POWER_OFF = Duration.ofDays(30);

    private static final int MAX_FREED = 4096;
    private static final Pattern SUBJECT = Pattern.compile("[^\\s,]{1,100}");

    /** Copies the set. */
    public JobDrainOrder {
        freed = Set.copyOf(freed);
    }

    /** Creates an order that frees no single job. */
    public JobDrainOrder(boolean nohup, Optional<Instant> deadline, boolean hibernates) {
        this(nohup, deadline, hibernates, Set.of(), false, 0, false);
    }

    /** Returns the max time for which the node is down, if its stored jobs must continue after a reboot. Else zero. */
    public Duration downtime() {
        return Duration.ofSeconds(keepSeconds < KEEP_DURING_POWER_OFF.toSeconds() ? keepSeconds : 0);
    }

    /** Returns this order with another {@link #keepSeconds}. */
    public JobDrainOrder keeping(Duration time) {
        return new JobDrainOrder(
                nohup, deadline, hibernates, freed, onlyCloses, (int) time.toSeconds(), resetsConnections);
    }

    /** Returns whether a job may lose its terminal and its pipes. */
    public boolean frees(String subject) {
        return nohup || freed.contains(subject);
    }

    /** Returns whether a job must leave now. */
    public boolean moves(String jobId) {
        return !onlyCloses || frees(jobId);
    }

    JobDrainOrder withFreed(String subject) throws OperatorException {
        if (!SUBJECT.matcher(subject).matches()) {
            throw new OperatorException("bad-request", "name the job by its id, or as NODE:PID");
        }
        if (freed.size() >= MAX_FREED) {
            throw new OperatorException(
                    "bad-request",
                    "at most " + MAX_FREED + " jobs can be freed singly; use `fulcrum drain --jobs --nohup`");
        }
        Set<String> more = new HashSet<>(freed);
        more.add(subject);
        return new JobDrainOrder(nohup, deadline, hibernates, more, onlyCloses, keepSeconds, resetsConnections);
    }
}
