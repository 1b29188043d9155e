package org.fulcrum.runtime.slurm.requeue;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobCheckpoints;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.SlurmFaultPoint;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.slurm.requeue.ticket.TicketSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of a {@link Requeue} that store, freeze, move or end the job's processes. */
record ProcessSteps(RequeueState state, AllocationSteps allocation, RequeueEnd ending) {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessSteps.class);

    /** Needs no controller while the first allocation exists. */
    void giveBack() throws IOException {
        Optional<SlurmAllocation> proxy = state.context().local().allocationOf(state.job());
        int restarts = state.record().restarts();
        Optional<SlurmJob> requeued = state.fate() != JobProcesses.Fate.RUNS_HERE
                        || proxy.filter(found -> !found.followsRequeue()
                                        || found.variable("SLURM_RESTART_COUNT").equals(Integer.toString(restarts)))
                                .isPresent()
                ? Optional.empty()
                : state.context()
                        .slurm()
                        .job(state.job().slurmId())
                        .filter(found -> !found.isOver() && found.restarts() > restarts);
        if (requeued.isPresent()) {
            rescue(requeued.get());
        } else if (proxy.isPresent()) {
            proxy.get().attach(state.job(), false);
            ending.finish(Optional.empty());
        } else {
            endProcesses();
        }
    }

    /**
     * Slurm itself has requeued the job during the preparation, as after a preemption. Its next proxy waits for the
     * job.
     */
    private void rescue(SlurmJob slurmJob) throws IOException {
        boolean isDetached =
                state.context().local().isDetached(state.job()); // otherwise, Slurm is ending the processes
        if (isDetached && state.ticket().state() == Ticket.State.MOVING) {
            state.store(state.record().with(RequeueRecord.Stage.REQUEUING));
            return;
        }
        state.context().local().setFrozen(state.job(), false);
        try {
            if (isDetached && state.context().images().hasAllFurtherParts(state.job())) {
                state.setResult(state.moveTo(Job.STORAGE));
            }
            if (state.fate() == JobProcesses.Fate.RUNS_HERE) {
                startAgain(slurmJob);
            }
        } catch (OperatorException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Lets a job that cannot leave start again, as it would without the handover: from its checkpoint, or from its
     * beginning.
     */
    private void startAgain(SlurmJob slurmJob) throws IOException, OperatorException {
        SlurmContext context = state.context();
        Job job = state.job();
        LOG.warn(
                LogEvent.SLURM_FAILED,
                "Slurm has requeued job {}, which can neither move nor be stored, so the job starts again",
                job.label());
        if (context.moves()
                .checkpoints()
                .statusOf(job)
                .filter(JobCheckpoints.Status::isUsable)
                .isPresent()) {
            context.moves().checkpoints().abort(job);
            return;
        }
        for (String part : context.images().storedFurtherParts(job)) {
            context.images().end(part, SIGTERM);
        }
        // The job must not end before the requeue, because a waiting proxy would report that end to Slurm.
        context.local().setFrozen(job, true);
        context.slurm().change(slurmJob.id(), now -> TicketSettings.restarted(now, state.ticket()));
        Optional<SlurmJob> started = context.slurm().job(slurmJob.id()).filter(SlurmJob::isAllocated);
        if (started.isPresent()) {
            context.slurm().requeue(started.get(), false);
        }
        endProcesses();
    }

    /** Continues with a job that is stored. */
    void proceed() throws IOException {
        state.context().local().killDetached(state.job());
        if (state.record().timesOut()) {
            keepImage();
        }
        // The ticket has the time that was left before the job was stored.
        state.store(state.record()
                .paused(true, state.context().clock().epochMillis() - frozenMillis())
                .with(RequeueRecord.Stage.REQUEUING));
        state.context().reached(SlurmFaultPoint.SLURM_STORED);
    }

    private void keepImage() throws IOException {
        try {
            new TimedOutJobs(state.context())
                    .keep(state.job(), state.ticket())
                    .ifPresent(excess -> state.setResult(new MoveResult.Refused(List.of(Obstacle.STORAGE.blocker(
                            "the job has timed out, and its image is removed, because " + excess)))));
        } catch (OperatorException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private long frozenMillis() {
        return state.result() instanceof MoveResult.Moved moved
                ? Math.round(moved.cost().frozenMillis())
                : 0;
    }

    void pause(RequeueRules.Answer answer) throws IOException {
        String cause = answer instanceof RequeueRules.Answer.Failure(Optional<SlurmJob> failed)
                ? failed.map(job -> "Slurm has ended the job as " + job.describeEnd())
                        .orElse("Slurm no longer has the job")
                : "Slurm has not started the job on " + state.record().target() + " in time: "
                        + (state.trouble().isEmpty() ? state.waitsFor() : state.trouble());
        long now = state.context().clock().epochMillis();
        MoveResult stored;
        try {
            stored = state.moveTo(Job.STORAGE);
        } catch (OperatorException inDoubt) {
            state.noteTrouble(inDoubt);
            return;
        }
        if (stored.succeeded()) {
            state.setResult(stored);
            state.context().local().killDetached(state.job());
            state.store(state.record().paused(true, now));
            if (answer instanceof RequeueRules.Answer.Failure) {
                state.warnings().accept(Obstacle.SLURM.warning(cause + "; the job is stored, see `fulcrum jobs`"));
            } else {
                allocation.dropTarget(cause);
            }
        } else {
            LOG.warn(
                    LogEvent.SLURM_FAILED,
                    "freezing job {}, which cannot be stored ({}): {}",
                    state.job().label(),
                    stored.describe(),
                    cause);
            state.context().local().setFrozen(state.job(), true);
            state.store(state.record().paused(true, state.context().clock().epochMillis()));
        }
    }

    private void thaw() throws IOException {
        state.context().local().setFrozen(state.job(), false);
        if (state.record().isPaused()) {
            state.store(state.record().paused(false, state.context().clock().epochMillis()));
        }
    }

    void enterLocalAllocation() throws IOException {
        Optional<SlurmAllocation> proxy = state.context()
                .local()
                .allocationOf(state.job())
                .filter(found -> found.awaits(state.job().id()));
        if (proxy.isPresent()) {
            thaw();
            proxy.get().attach(state.job(), true);
            LOG.info(
                    LogEvent.SLURM_HANDOVER,
                    "job {} has an allocation on this node again",
                    state.job().label());
            ending.finish(Optional.empty());
        }
    }

    void moveProcesses(SlurmJob slurmJob) throws IOException {
        if (state.record().hasPlaceholder()) { // the reservation keeps all other jobs off the node
            state.reservation().remove(Optional.of(slurmJob));
        }
        state.context().reached(SlurmFaultPoint.SLURM_ALLOCATED);
        thaw();
        try {
            state.setResult(state.moveTo(state.record().target()));
        } catch (OperatorException inDoubt) {
            state.end().completeExceptionally(inDoubt);
            return;
        } finally {
            state.restartWait();
        }
        if (state.result() instanceof MoveResult.Refused(List<Reason> blockers)) {
            // The job has lost its allocation, so this is more than a refusal.
            state.setResult(new MoveResult.RolledBack(Reason.blocker(
                    blockers.getFirst().code(), Verdict.of(blockers, 0, 0).blockers())));
        }
        if (state.result().succeeded()) {
            ending.finish(Optional.empty());
        } else if (!(state.result() instanceof MoveResult.Ended)) {
            state.store(state.record().withTarget(state.context().self(), slurmJob.restarts()));
            state.forgetRelease();
        }
    }

    /** Ends a job that Slurm has ended, as Slurm would have done. {@link RequeueEnd#cleanUp} kills the rest. */
    void endProcesses() throws IOException {
        state.setResult(new MoveResult.Ended());
        state.context().local().terminate(state.job());
        ending.finish(Optional.empty());
    }
}
