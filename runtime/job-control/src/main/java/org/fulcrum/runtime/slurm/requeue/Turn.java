package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.Placeholder;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.forecast.Rivals;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.work.NodeClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other jobs from taking a job's turn in its array, its licences, or its share of a limit. A requeue frees all of
 * these some seconds before the job may start again. If the runtime dies, all of this expires. Not thread-safe.
 */
final class Turn {
    private static final Logger LOG = LoggerFactory.getLogger(Turn.class);

    /** The delay of other tasks during the handover. Nobody can renew it while the controller is down. */
    private static final int HANDOVER_DELAY_SECONDS = 600;

    /** Their remaining delay when the job may start again. */
    private static final int DELAY_SECONDS = 15;

    private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Assumed max difference between the clocks of the controller and of this node. */
    private static final int CLOCK_SKEW_SECONDS = 5;

    private final SlurmController slurm;
    private final NodeClock clock;
    private final Job job;

    /** Slurm no longer shows that a task is throttled once it has its own record and a start time. */
    private final Set<String> delayedIds = new HashSet<>();

    private OptionalLong delayedNanos = OptionalLong.empty();
    private boolean mayHavePlaceholder;

    /** Empty if an earlier runtime has submitted the placeholder, or if sbatch has not answered. */
    private String placeholderId = "";

    private boolean mayHaveDelays;
    private String arrayId = "";

    /** With {@code isInherited}, an earlier runtime may have submitted a placeholder, and delayed other tasks. */
    Turn(SlurmController slurm, NodeClock clock, Job job, boolean isInherited) {
        this.slurm = slurm;
        this.clock = clock;
        mayHaveDelays = isInherited;
        this.job = job;
        mayHavePlaceholder = isInherited;
    }

    /** Follows each answer of Slurm about the job. */
    void observe(SlurmJob slurmJob) {
        arrayId = slurmJob.arrayId();
    }

    private String name() {
        return "fulcrum-turn-" + job.id();
    }

    /**
     * Submits the placeholder of a job that has rivals. Must precede all changes to the job, so that a refusal leaves
     * the job untouched.
     */
    void secure(SlurmJob slurmJob, Set<String> excludedNodes, long minutes) throws IOException {
        if (hasRivals(slurm, slurmJob, true)) {
            submitPlaceholder(slurmJob, excludedNodes, minutes);
        }
    }

    /** Must precede the requeue. If Slurm refuses, the job may lose its turn; it is then stored or frozen. */
    void keep(SlurmJob slurmJob, Set<String> excludedNodes, long minutes) {
        try {
            delaySiblings(slurmJob);
            if (!mayHavePlaceholder
                    && (!slurmJob.demands().licences().isEmpty() || hasRivals(slurm, slurmJob, false))) {
                submitPlaceholder(slurmJob, excludedNodes, minutes);
            }
        } catch (IOException e) {
            LOG.warn(
                    LogEvent.SLURM_FAILED, "job {} may lose its turn in the handover: {}", job.label(), e.getMessage());
        }
    }

    private void submitPlaceholder(SlurmJob slurmJob, Set<String> excludedNodes, long minutes) throws IOException {
        mayHavePlaceholder = true;
        String unusedId = new Placeholder(slurm, name(), slurmJob, minutes, excludedNodes, id -> placeholderId = id)
                .submitAsOwner(true);
    }

    private static boolean hasRivals(SlurmController slurm, SlurmJob slurmJob, boolean countsLicences)
            throws IOException {
        return Rivals.arePossible(slurmJob)
                && Rivals.firstReason(slurmJob, slurm.jobs("--states=PENDING"), countsLicences)
                        .isPresent();
    }

    /** Returns whether other jobs wait for a job's turn in its array, or for its share of a limit. */
    static boolean isContested(SlurmController slurm, SlurmJob slurmJob) throws IOException {
        return hasRivals(slurm, slurmJob, false)
                || !slurmJob.arrayId().isEmpty()
                        && slurm.jobs("--states=PENDING", "--jobs=" + slurmJob.arrayId()).stream()
                                .anyMatch(SlurmJob::isThrottled);
    }

    /** Extends the delay of the other tasks of the array, if that is due. */
    void renew(SlurmJob slurmJob) throws IOException {
        if (delayedNanos.isPresent() && clock.nanos() - delayedNanos.getAsLong() > RENEWAL_NANOS) {
            delaySiblings(slurmJob);
        }
    }

    private void delaySiblings(SlurmJob slurmJob) throws IOException {
        if (slurmJob.arrayId().isEmpty()) {
            return;
        }
        long nowSeconds = clock.epochMillis() / 1000;
        for (SlurmJob sibling : slurm.jobs("--states=PENDING", "--jobs=" + slurmJob.arrayId())) {
            boolean delays = mustWait(sibling, nowSeconds) || delayedIds.contains(sibling.id());
            // Another handover may have delayed the task, and will shorten that delay at its own end.
            if (delays || sibling.isThrottled()) {
                delayedNanos = OptionalLong.of(clock.nanos());
            }
            if (delays) {
                observe(slurmJob);
                mayHaveDelays = true;
                delayedIds.add(sibling.id());
                slurm.update(sibling, "StartTime=now+" + HANDOVER_DELAY_SECONDS);
            }
        }
    }

    /**
     * Returns whether a task of the job's array could take its turn. A task that is stored has had a turn of its own.
     */
    static boolean mustWait(SlurmJob sibling, long nowSeconds) {
        boolean startsLater = sibling.reason().equals("BeginTime")
                && sibling.times().eligibleSeconds() > nowSeconds + DELAY_SECONDS + 1;
        return sibling.isThrottled()
                && !startsLater
                && Ticket.of(sibling).filter(Ticket::isOpen).isEmpty();
    }

    /**
     * Shortens the delay of the other tasks of an array. Any node can do this, because Slurm may reboot the old node of
     * a stored task before {@link #pass}. A second call changes nothing.
     */
    static void shortenDelays(SlurmController slurm, NodeClock clock, String arrayId, Set<String> delayedIds)
            throws IOException {
        for (SlurmJob sibling :
                arrayId.isEmpty() ? List.<SlurmJob>of() : slurm.jobs("--states=PENDING", "--jobs=" + arrayId)) {
            if (isDelayed(sibling, delayedIds, clock.epochMillis() / 1000)) {
                slurm.update(sibling, "StartTime=now+" + DELAY_SECONDS);
            }
        }
    }

    /** Returns whether a task still has the long delay of a handover. */
    static boolean isDelayed(SlurmJob sibling, Set<String> delayedIds, long nowSeconds) {
        long leftSeconds = sibling.times().eligibleSeconds() - nowSeconds;
        return leftSeconds > DELAY_SECONDS
                && (delayedIds.contains(sibling.id())
                        || sibling.isThrottled()
                                && leftSeconds <= HANDOVER_DELAY_SECONDS + CLOCK_SKEW_SECONDS
                                && Ticket.of(sibling).filter(Ticket::isOpen).isEmpty());
    }

    /**
     * Follows the order that lets the job start. The other tasks stay delayed, because Slurm may be slow to start it.
     */
    void release() throws IOException {
        delayedNanos = OptionalLong.empty();
        if (!placeholderId.isEmpty()) {
            slurm.cancel(placeholderId);
        } else if (mayHavePlaceholder) {
            slurm.cancel("--name=" + name(), "--user=" + Integer.toUnsignedString(job.uid()));
        }
        placeholderId = "";
        mayHavePlaceholder = false;
    }

    /** Follows the start of the job, or its return to the queue. */
    void pass() throws IOException {
        release();
        if (mayHaveDelays) {
            shortenDelays(slurm, clock, arrayId, delayedIds);
            mayHaveDelays = false;
        }
        delayedIds.clear();
    }
}
