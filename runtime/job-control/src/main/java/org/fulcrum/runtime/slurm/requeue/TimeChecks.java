package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.StepResult;
import org.fulcrum.runtime.lifecycle.ports.Evictions;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.slurm.requeue.ticket.TotalTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the tickets of the Slurm jobs that have moved here, and the limits of those with a total time. Other jobs cost
 * no question to the controller. Thread-safe.
 */
record TimeChecks(SlurmContext context, Evictions evictions) {
    private static final Logger LOG = LoggerFactory.getLogger(TimeChecks.class);
    private static final StepResult SOON = new StepResult.Done(Duration.ofSeconds(5));

    /** The old node settles the ticket of a direct move. After this time, it may have died. */
    private static final long OLD_NODE_MILLIS = 60_000;

    /** An administrator may change the time limit of a job. */
    private static final long MAX_PAUSE_MILLIS = 600_000;

    StepResult check(JobStatus status) {
        try {
            return check(
                    status.runningJob(),
                    context.clock().millis() - status.running().orElseThrow().sinceMillis());
        } catch (IOException e) {
            LOG.debug("cannot check job {}", status.id(), e);
            return new StepResult.Failed(Failures.describe(e), true);
        }
    }

    private StepResult check(Job job, long hereMillis) throws IOException {
        long now = context.clock().epochMillis();
        Optional<TotalTime> total = context.local()
                .allocationOf(job)
                .map(context::totalTimeOf)
                .filter(found -> !found.time().isZero());
        Optional<SlurmJob> found = job.keeperPid() == 0 && total.isEmpty()
                ? Optional.empty()
                : context.slurm().job(job.slurmId()).filter(candidate -> candidate.isOn(context.self()));
        if (context.controller().status(job.id()).has(JobOperation.HANDOVER)) {
            return SOON; // it has begun during the question, and owns the ticket
        }
        if (found.isEmpty()) {
            return StepResult.FINAL;
        }
        SlurmJob slurmJob = found.get();
        Optional<Ticket> open = Ticket.of(slurmJob).filter(Ticket::isOpen);
        if (open.isPresent()) {
            if (open.get().state() != Ticket.State.MOVING) {
                context.tickets()
                        .settle(
                                slurmJob,
                                open.get(),
                                Math.max(0, now - hereMillis - slurmJob.times().startSeconds() * 1000));
            } else if (hereMillis > OLD_NODE_MILLIS) {
                context.tickets().settle(slurmJob, open.get(), 0);
            }
            return SOON;
        }
        context.tickets().completeCount(slurmJob);
        return total.isEmpty() || slurmJob.times().endSeconds() == 0
                ? StepResult.FINAL
                : checkTime(job, slurmJob, total.get());
    }

    private StepResult checkTime(Job job, SlurmJob slurmJob, TotalTime total) {
        Ticket ticket = Ticket.issue(
                slurmJob,
                job.id(),
                Ticket.State.STORED,
                Set.of(),
                context.clock().epochMillis());
        long bytes = context.local().memoryBytes(job) * Math.max(1, job.parts().size());
        long spareSeconds =
                ticket.leftSeconds() - TotalTime.marginSeconds(ticket.terms().limitMinutes(), bytes);
        if (spareSeconds > 0) {
            return new StepResult.Done(Duration.ofMillis(
                    Math.min(MAX_PAUSE_MILLIS, spareSeconds > 60 ? 500 * spareSeconds : 1000 * spareSeconds)));
        }
        if (total.moreSeconds(ticket) == 0) {
            return new StepResult.Done(Duration.ofMillis(MAX_PAUSE_MILLIS));
        }
        evictions.evict(job, MoveCause.OVERDUE, "its time limit is near");
        return SOON;
    }
}
