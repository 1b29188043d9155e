package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.ports.Evictions;
import org.fulcrum.runtime.slurm.PreemptModes;
import org.fulcrum.runtime.slurm.Recent;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the jobs that Slurm preempts, within their grace time. Thread-safe, except for {@link #find}. */
final class Preemptions {
    private static final Logger LOG = LoggerFactory.getLogger(Preemptions.class);
    private static final long POLL_NANOS = 3_000_000_000L;
    private static final Duration MODES_AGE = Duration.ofSeconds(30);

    /** Max time for which the tasks of a job miss their SIGTERM, unless the job is being stored. */
    private static final long MAX_DELAY_SECONDS = 30;

    private final SlurmContext context;
    private final ProtectedEnds ends;
    private final Evictions evictions;
    private final Recent<PreemptModes> modes;
    private long polledNanos;

    Preemptions(SlurmContext context, ProtectedEnds ends, Evictions evictions) {
        this.context = context;
        this.ends = ends;
        this.evictions = evictions;
        modes = new Recent<>(context.clock(), () -> PreemptModes.read(context.slurm()));
        polledNanos = context.clock().nanos();
    }

    /** Reports the preempted jobs to their nodes, with one question for the whole cluster. */
    void find() {
        if (!context.local().isPresent()
                || context.clock().nanos() - polledNanos < POLL_NANOS
                || !context.canStore()
                || !context.ports().site().isFirstStoringNode()) {
            return;
        }
        polledNanos = context.clock().nanos();
        try {
            modes.get(MODES_AGE).preemptedJobs(context.slurm()).forEach(this::report);
        } catch (IOException e) {
            LOG.debug("cannot find the jobs that Slurm preempts", e);
        }
    }

    private void report(SlurmJob job) {
        if (!job.nodes().isEmpty() && Ticket.of(job).filter(Ticket::isOpen).isEmpty()) {
            context.peers().reportChange(job.nodes().subList(0, 1), job.id());
        }
    }

    /** Returns the controller's record of a job, if the job is in the grace time before a requeue. */
    private Optional<SlurmJob> confirm(Job job) throws IOException {
        Optional<SlurmJob> found = context.slurm()
                .job(job.slurmId())
                .filter(slurmJob -> slurmJob.owner().uid() == job.uid()
                        && slurmJob.isPreempted()
                        && slurmJob.state().matches("RUNNING|SIGNALING"));
        // The site may have just changed its modes.
        return found.isPresent()
                        && (modes.get(MODES_AGE).requeues(found.get())
                                || modes.get(ClusterFacts.SHARED_AGE).requeues(found.get()))
                ? found
                : Optional.empty();
    }

    /**
     * Follows a report, which proves nothing. Stores a preempted job, and ends a protected job that has lost its
     * allocation already.
     */
    void check(String slurmId) {
        context.jobs().running().stream()
                .filter(job -> job.slurmId().equals(slurmId)
                        && job.position() == 0
                        && !context.controller().status(job.id()).has(JobOperation.HANDOVER))
                .filter(job -> job.isPart()
                        || context.local()
                                .allocationOf(job)
                                .filter(proxy ->
                                        !proxy.variable("SLURM_JOB_NUM_NODES").equals("1"))
                                .isEmpty())
                .forEach(this::check);
    }

    private void check(Job job) {
        try {
            if ((!job.isProtected() || !ends.abortIfRequeued(job))
                    && confirm(job).isPresent()) {
                evictions.evict(job, MoveCause.PRIORITY, "Slurm preempts it");
            }
        } catch (IOException e) {
            LOG.debug("job {} continues until the next report", job.id(), e);
        }
    }

    /**
     * Returns whether the tasks of a further part must not get SIGTERM yet. Slurm sends that signal at the start of the
     * grace time. A part that can restart from a checkpoint never gets it.
     */
    boolean delaysSignal(Job part) throws IOException {
        Optional<SlurmJob> preempted = context.canStore() ? confirm(part) : Optional.empty();
        Optional<SlurmJob> storable = preempted.filter(
                found -> mayStillBeStored(found, context.clock().epochMillis() / 1000));
        storable.filter(_ -> part.position() == 1).ifPresent(this::report);
        return storable.isPresent() || preempted.isPresent() && part.isProtected() && !ends.admitSignal(part);
    }

    /** A job that cannot be stored keeps at least half of its grace time for its own handler. */
    static boolean mayStillBeStored(SlurmJob job, long nowSeconds) {
        SlurmJob.Times times = job.times();
        long delay = times.endSeconds() == 0
                ? MAX_DELAY_SECONDS
                : Math.min(MAX_DELAY_SECONDS, (times.endSeconds() - times.preemptSeconds()) / 2);
        return nowSeconds < times.preemptSeconds() + delay
                || Ticket.of(job).filter(Ticket::isOpen).isPresent();
    }
}
