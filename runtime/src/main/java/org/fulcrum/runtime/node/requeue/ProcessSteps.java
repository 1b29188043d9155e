package org.fulcrum.runtime.node.requeue;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.node.allocation.SlurmAllocation;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of a {@link Requeue} that store, freeze, move or end the job's processes. */
record ProcessSteps(RequeueState state, AllocationSteps allocation, RequeueEnd ending) {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessSteps.class);

    void giveBack() throws IOException {
        Optional<SlurmAllocation> proxy = state.context().local().allocationOf(state.job());
        if (proxy.isPresent()) {
            proxy.get().attach(state.job(), false);
            ending.finish(Optional.empty());
        } else {
            endProcesses();
        }
    }

    /** Continues with a job that is stored. */
    void proceed() throws IOException {
        state.context().local().killDetached(state.job());
        // The ticket has the time that was left before the job was stored.
        state.store(state.record()
                .paused(true, state.context().clock().epochMillis() - frozenMillis())
                .with(RequeueRecord.Stage.REQUEUING));
        state.context().reached(SlurmFaultPoint.SLURM_STORED);
    }

    private long frozenMillis() {
        return state.result() instanceof MoveResult.Moved moved
                ? Math.round(moved.cost().frozenMillis())
                : 0;
    }

    void pause() throws IOException {
        String cause = "Slurm has not started the job on " + state.record().target() + " in time: "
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
            allocation.dropTarget(cause);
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
