package org.fulcrum.runtime.node.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.PreemptModes;
import org.fulcrum.runtime.slurm.Recent;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the jobs that Slurm preempts, within their grace time. Thread-safe, but only one thread calls {@link #find}.
 */
final class Preemptions {
    private static final Logger LOG = LoggerFactory.getLogger(Preemptions.class);
    private static final long POLL_NANOS = 3_000_000_000L;
    private static final Duration MODES_AGE = Duration.ofSeconds(30);

    /** Max time for which the tasks of a job miss their SIGTERM, unless the job is being stored. */
    private static final long MAX_DELAY_SECONDS = 30;

    private final Requeue.Context context;
    private final ProtectedEnds ends;
    private final Predicate<String> isInHandover;
    private final Recent<PreemptModes> modes = new Recent<>(PreemptModes::read);
    private long polledNanos = System.nanoTime();

    Preemptions(Requeue.Context context, ProtectedEnds ends, Predicate<String> isInHandover) {
        this.context = context;
        this.ends = ends;
        this.isInHandover = isInHandover;
    }

    /** Reports the preempted jobs to their nodes, with one question for the whole cluster. */
    void find() {
        if (!context.watch().isPresent()
                || System.nanoTime() - polledNanos < POLL_NANOS
                || !context.jobs().isFirstNode()) {
            return;
        }
        polledNanos = System.nanoTime();
        try {
            modes.get(MODES_AGE).preemptedJobs().forEach(this::report);
        } catch (IOException e) {
            LOG.debug("cannot find the jobs that Slurm preempts", e);
        }
    }

    private void report(SlurmJob job) {
        if (!job.nodes().isEmpty() && Ticket.of(job).filter(Ticket::isOpen).isEmpty()) {
            context.jobs().reportPreemption(job.nodes().getFirst(), job.id());
        }
    }

    /** Returns the controller's record of a job, if the job is in the grace time before a requeue. */
    private Optional<SlurmJob> confirm(Job job) throws IOException {
        Optional<SlurmJob> found = SlurmController.job(job.slurmId())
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
        context.jobs().runningJobs().stream()
                .filter(job -> job.slurmId().equals(slurmId) && job.position() == 0 && !isInHandover.test(job.id()))
                .filter(job -> job.isPart()
                        || BatchProxy.find(context.self(), job)
                                .filter(proxy ->
                                        !proxy.variable("SLURM_JOB_NUM_NODES").equals("1"))
                                .isEmpty())
                .forEach(this::check);
    }

    private void check(Job job) {
        try {
            if ((!job.isProtected() || !ends.abortIfRequeued(job))
                    && confirm(job).isPresent()) {
                Tenants.hibernate(context, job, MoveCause.PRIORITY, "Slurm preempts it");
            }
        } catch (IOException e) {
            LOG.debug("job {} continues until the next report", job.id(), e);
        }
    }

    /**
     * Returns whether the tasks of a further part must not get SIGTERM yet. Slurm sends that signal at the start of the
     * grace time.
     */
    boolean delaysSignal(Job part) throws IOException {
        Optional<SlurmJob> job = (context.jobs().canStore() ? confirm(part) : Optional.<SlurmJob>empty())
                .filter(found -> mayStillBeStored(found, System.currentTimeMillis() / 1000));
        job.filter(_ -> part.position() == 1).ifPresent(this::report);
        return job.isPresent();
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
