package org.fulcrum.runtime.node.requeue;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.move.JobCheckpoints;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the real end of a protected job from a requeue, which ends the job's processes in the same way. The controller
 * changes its record of a job before it sends a signal, so its answer decides. Thread-safe.
 */
public final class ProtectedEnds {

    /** Why a job that Slurm is ending gets no further checkpoint. */
    static final String REQUEUED = "Slurm has requeued it";

    private static final Logger LOG = LoggerFactory.getLogger(ProtectedEnds.class);
    private static final long RETRY_NANOS = 1_000_000_000;

    private final Requeue.Context context;
    private final Predicate<String> isRequeuedByHandover;

    /** The jobs that have got the SIGTERM of a requeue. A later checkpoint would contain the effects of that signal. */
    private final Set<String> givenUp = ConcurrentHashMap.newKeySet();

    ProtectedEnds(Requeue.Context context, Predicate<String> isRequeuedByHandover) {
        this.context = context;
        this.isRequeuedByHandover = isRequeuedByHandover;
    }

    /**
     * Returns whether Slurm has taken away the allocation in which a job has run on a node, and will start the job
     * again.
     */
    static boolean isRequeued(SlurmJob slurmJob, String jobId, String node) {
        return !slurmJob.isOver()
                && Ticket.of(slurmJob)
                        .filter(ticket -> !ticket.isOpen())
                        .map(ticket -> !ticket.job().equals(jobId) || slurmJob.restarts() > ticket.restarts())
                        .orElse(!slurmJob.isOn(node));
    }

    /**
     * Slurm cannot reach the processes of a handover, so their end is real. The handover may finish during the
     * question.
     */
    private boolean isRequeued(Job job) throws IOException {
        return !isRequeuedByHandover.test(job.id())
                && SlurmController.job(job.slurmId())
                        .filter(found -> isRequeued(found, job.id(), context.self()))
                        .isPresent()
                && !isRequeuedByHandover.test(job.id());
    }

    private JobCheckpoints checkpoints() {
        return context.moves().checkpoints();
    }

    private void abort(Job job) {
        LOG.info(
                LogEvent.SLURM_HANDOVER,
                "Slurm has requeued the protected job {}, ending its copy on this node",
                job.label());
        checkpoints().abort(job);
    }

    boolean isGivenUp(Job job) {
        return givenUp.contains(job.id());
    }

    /**
     * Follows the SIGTERM of a proxy. Returns true if the job will restart from its checkpoint, and so must not get the
     * signal.
     */
    boolean abortBeforeSignal(Job job) throws IOException {
        if (!isRequeued(job)) {
            return false;
        }
        if (checkpoints().statusOf(job).filter(JobCheckpoints.Status::isUsable).isPresent()) {
            abort(job);
            return true;
        }
        givenUp.add(job.id());
        checkpoints().withdraw(job, REQUEUED);
        return false;
    }

    /**
     * Ends a copy that has outlived its allocation, as after the death of slurmd. Returns false if the job still has
     * that allocation.
     */
    boolean abortIfRequeued(Job job) throws IOException {
        boolean isRequeued = isRequeued(job);
        if (isRequeued) {
            abort(job);
        }
        return isRequeued;
    }

    /**
     * Follows the end of a job's first process. Runs {@code record} when the end is decided. Does not wait for the
     * controller.
     */
    public void decide(Job job, Runnable record) {
        if (!job.isOfSlurm() || !isUndecided(job)) {
            givenUp.remove(job.id());
            record.run();
            return;
        }
        Thread.ofPlatform().daemon().name("end " + job.id()).start(() -> {
            for (boolean isFirst = true; isUndecided(job) && !tryToDecide(job, isFirst); isFirst = false) {
                LockSupport.parkNanos(RETRY_NANOS);
            }
            givenUp.remove(job.id());
            record.run();
        });
    }

    private boolean isUndecided(Job job) {
        return job.isProtected()
                && checkpoints().statusOf(job).isPresent()
                && context.jobs().fateOf(job) == LocalJobs.Fate.RUNS_HERE
                && context.moves().waitStatus(job).isEmpty();
    }

    private boolean tryToDecide(Job job, boolean logsFailure) {
        try {
            if (isGivenUp(job) || !abortIfRequeued(job)) {
                checkpoints().withdraw(job, "it has ended");
            }
            return true;
        } catch (IllegalStateException e) {
            LOG.debug("job {} has lost its guard", job.id(), e);
        } catch (IOException e) {
            if (logsFailure) {
                LOG.warn(
                        LogEvent.SLURM_FAILED,
                        "the end of job {} waits for Slurm's controller: {}",
                        job.label(),
                        e.getMessage());
            }
        }
        return false;
    }
}
