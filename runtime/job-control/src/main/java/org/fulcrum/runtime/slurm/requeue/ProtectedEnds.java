package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.move.JobCheckpoints;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.RunningJob;
import org.fulcrum.runtime.lifecycle.StepResult;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the real end of a protected job from a requeue, which ends the job's processes in the same way. The controller
 * changes its record of a job before it sends a signal, so its answer decides. Thread-safe.
 */
record ProtectedEnds(SlurmContext context) {

    /** Why a job that Slurm is ending gets no further checkpoint. */
    static final String REQUEUED = "Slurm has requeued it";

    private static final Logger LOG = LoggerFactory.getLogger(ProtectedEnds.class);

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
        return !isRequeuedByHandover(job)
                && context.slurm()
                        .job(job.slurmId())
                        .filter(found -> isRequeued(found, Job.wholeId(job.id()), context.self()))
                        .isPresent()
                && !isRequeuedByHandover(job);
    }

    private boolean isRequeuedByHandover(Job job) {
        return Requeue.in(context.controller().status(job.id()))
                .filter(handover -> handover.job().epoch() == job.epoch() && handover.mayHaveRequeued())
                .isPresent();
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

    private boolean is(Job job, RunningJob.Mark mark) {
        return context.controller()
                .status(job.id())
                .runningAs(job)
                .filter(running -> running.is(mark))
                .isPresent();
    }

    /**
     * Returns whether a job may have got the SIGTERM of a requeue. Asks the controller only for a job of an earlier
     * daemon, once.
     */
    boolean mayBeSignalled(Job job) throws IOException {
        if (is(job, RunningJob.Mark.INHERITED) && isRequeued(job)) {
            return true;
        }
        context.controller().observe(job, running -> running.with(RunningJob.Mark.INHERITED, false));
        return is(job, RunningJob.Mark.SIGNALLED);
    }

    /**
     * Follows the SIGTERM of a proxy or a holder. Returns true if the job must not get the signal, because it will
     * restart from its checkpoint, or is leaving the allocation.
     */
    boolean abortBeforeSignal(Job job) throws IOException {
        boolean isRequeued = isRequeued(job);
        // The proxy has checked this before its question, but a handover may have begun since.
        if (context.local().isDetached(job)) {
            return true;
        }
        if (!isRequeued) {
            return false;
        }
        if (admitSignal(job)) {
            return false;
        }
        abort(job);
        return true;
    }

    /**
     * Returns whether a job that Slurm will requeue may get SIGTERM, because it has no usable checkpoint. Such a job
     * gets no further checkpoint.
     */
    boolean admitSignal(Job job) {
        if (canRestart(job)) {
            return false;
        }
        context.controller().observe(job, running -> running.with(RunningJob.Mark.SIGNALLED, true));
        checkpoints().withdraw(job, REQUEUED);
        return true;
    }

    private boolean canRestart(Job job) {
        return checkpoints()
                .statusOf(job)
                .filter(JobCheckpoints.Status::isUsable)
                .isPresent();
    }

    /**
     * Slurm kills a further part with its holder, for example if the holders' srun has lost a node. That is a crash,
     * unless the job has ended in Slurm. Returns false if the part has ended for another cause.
     */
    private boolean abortIfHolderHasFailed(Job part) throws IOException {
        boolean hasFailed = part.position() > 0
                && canRestart(part)
                && context.slurm()
                        .job(part.slurmId())
                        .filter(SlurmJob::isRunning)
                        .isPresent()
                && context.local().allocationOf(part).isEmpty();
        if (hasFailed) {
            LOG.warn(
                    LogEvent.SLURM_FAILED,
                    "the holder of job {} has ended, so the job restarts from its checkpoint",
                    part.label());
            checkpoints().abort(part);
        }
        return hasFailed;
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

    /** Decides about a job whose first process has exited, and then records its end. */
    StepResult decide(JobStatus status) {
        Job job = status.runningJob();
        try {
            if (isUndecided(job)
                    && (is(job, RunningJob.Mark.SIGNALLED) || !abortIfHolderHasFailed(job) && !abortIfRequeued(job))) {
                checkpoints().withdraw(job, "it has ended");
            }
        } catch (IllegalStateException e) {
            LOG.debug("job {} has lost its guard", job.id(), e);
            return new StepResult.Failed(Failures.describe(e), true);
        } catch (IOException e) {
            if (status.lastAttempt(JobOperation.END_CHECK).isEmpty()) {
                LOG.warn(
                        LogEvent.SLURM_FAILED,
                        "the end of job {} waits for Slurm's controller: {}",
                        job.label(),
                        e.getMessage());
            }
            return new StepResult.Failed(Failures.describe(e), true);
        }
        context.jobs().recordEnd(job);
        return StepResult.FINAL;
    }

    private boolean isUndecided(Job job) {
        return job.isProtected()
                && checkpoints().statusOf(job).isPresent()
                && context.jobs().fateOf(job) == JobProcesses.Fate.RUNS_HERE
                && context.moves().waitStatus(job).isEmpty();
    }
}
