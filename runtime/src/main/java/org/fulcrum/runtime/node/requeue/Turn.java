package org.fulcrum.runtime.node.requeue;

import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.Placeholder;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other jobs from taking a job's turn in its array, its licences, or its share of a limit. A requeue frees all of
 * these some seconds before the job may start again. If the runtime dies, all of this expires. Used by one thread.
 */
final class Turn {
    private static final Logger LOG = LoggerFactory.getLogger(Turn.class);

    /** The delay of other tasks during the handover. Nobody can renew it while the controller is down. */
    private static final int HANDOVER_DELAY_SECONDS = 600;

    /** Their remaining delay when the job may start again. */
    private static final int DELAY_SECONDS = 15;

    private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Job job;
    private final Set<String> delayedIds = new HashSet<>();
    private OptionalLong delayedNanos = OptionalLong.empty();
    private boolean mayHavePlaceholder;

    /** With {@code isInherited}, an earlier runtime may have submitted a placeholder. */
    Turn(Job job, boolean isInherited) {
        this.job = job;
        mayHavePlaceholder = isInherited;
    }

    private String name() {
        return "fulcrum-turn-" + job.id();
    }

    /** Must precede the requeue. If Slurm refuses, the job may lose its turn; it is then stored or frozen. */
    void keep(SlurmJob slurmJob, Set<String> excludedNodes, long minutes) {
        try {
            delaySiblings(slurmJob);
            if (!mayHavePlaceholder && (!slurmJob.demands().licences().isEmpty() || hasRivals(slurmJob))) {
                mayHavePlaceholder = true;
                String unusedId = new Placeholder(name(), slurmJob, minutes, excludedNodes).submitAsOwner(true);
            }
        } catch (IOException e) {
            LOG.warn(
                    LogEvent.SLURM_FAILED, "job {} may lose its turn in the handover: {}", job.label(), e.getMessage());
        }
    }

    private static boolean hasRivals(SlurmJob slurmJob) throws IOException {
        return !slurmJob.owner().account().isEmpty()
                && SlurmController.jobs(
                                "--states=PENDING", "--qos=" + slurmJob.owner().qos())
                        .stream()
                        .anyMatch(other -> other.reason().matches("(QOS|Assoc).*"));
    }

    /** Extends the delay of the other tasks of the array, if that is due. */
    void renew(SlurmJob slurmJob) throws IOException {
        if (delayedNanos.isPresent() && System.nanoTime() - delayedNanos.getAsLong() > RENEWAL_NANOS) {
            delaySiblings(slurmJob);
        }
    }

    private void delaySiblings(SlurmJob slurmJob) throws IOException {
        if (slurmJob.arrayId().isEmpty()) {
            return;
        }
        long nowSeconds = System.currentTimeMillis() / 1000;
        for (SlurmJob sibling : SlurmController.jobs("--states=PENDING", "--jobs=" + slurmJob.arrayId())) {
            boolean delays = mustWait(sibling, nowSeconds) || delayedIds.contains(sibling.id());
            // Another handover may have delayed the task, and will shorten that delay at its own end.
            if (delays || sibling.isThrottled()) {
                delayedNanos = OptionalLong.of(System.nanoTime());
            }
            if (delays) {
                delayedIds.add(sibling.id());
                SlurmController.update(sibling, "StartTime=now+" + HANDOVER_DELAY_SECONDS);
            }
        }
    }

    /**
     * Returns whether a task of the job's array could take its turn. A task that is stored has had a turn of its own.
     */
    static boolean mustWait(SlurmJob sibling, long nowSeconds) {
        boolean startsLater =
                sibling.reason().equals("BeginTime") && sibling.times().startSeconds() > nowSeconds + DELAY_SECONDS + 1;
        return sibling.isThrottled()
                && !startsLater
                && Ticket.of(sibling).filter(Ticket::isOpen).isEmpty();
    }

    /**
     * Shortens the delay of the other tasks after a stored task has been queued. Any node can do this, because Slurm
     * may reboot the task's old node before {@link #pass}.
     */
    static void shortenDelays(SlurmJob queued) throws IOException {
        if (queued.arrayId().isEmpty()) {
            return;
        }
        for (SlurmJob sibling : SlurmController.jobs("--states=PENDING", "--jobs=" + queued.arrayId())) {
            long leftSeconds = sibling.times().startSeconds() - System.currentTimeMillis() / 1000;
            if (sibling.isThrottled()
                    && leftSeconds > DELAY_SECONDS
                    && leftSeconds <= HANDOVER_DELAY_SECONDS + 1
                    && Ticket.of(sibling).filter(Ticket::isOpen).isEmpty()) {
                SlurmController.update(sibling, "StartTime=now+" + DELAY_SECONDS);
            }
        }
    }

    /** Follows the order that lets the job start, before all others. */
    void pass() throws IOException {
        delayedNanos = OptionalLong.empty();
        if (mayHavePlaceholder) {
            SlurmController.cancel("--name=" + name(), "--user=" + Integer.toUnsignedString(job.uid()));
            mayHavePlaceholder = false;
        }
        for (String id : delayedIds) {
            Optional<SlurmJob> sibling = SlurmController.job(id).filter(SlurmJob::isPending);
            if (sibling.isPresent()) {
                SlurmController.update(sibling.get(), "StartTime=now+" + DELAY_SECONDS);
            }
        }
        delayedIds.clear();
    }
}
