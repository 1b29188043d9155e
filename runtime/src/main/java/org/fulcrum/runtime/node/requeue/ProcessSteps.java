package org.fulcrum.runtime.node.requeue;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of a {@link Requeue} that store, freeze, move or end the job's processes. */
record ProcessSteps(RequeueState state, AllocationSteps allocation, RequeueEnd ending) {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessSteps.class);

    /** Time between SIGTERM and SIGKILL for a job that Slurm has ended, as Slurm's default. */
    private static final int KILL_WAIT_MILLIS = 30_000;

    void giveBack() throws IOException {
        Optional<BatchProxy> proxy = BatchProxy.find(state.context().self(), state.job());
        if (proxy.isPresent()) {
            state.interim().giveTo(proxy.get());
            ending.finish(Optional.empty());
        } else {
            endProcesses();
        }
    }

    /** Continues with a job that is stored. */
    void proceed() throws IOException {
        state.interim().clear();
        // The ticket has the time that was left before the job was stored.
        state.store(state.record()
                .paused(true, System.currentTimeMillis() - frozenMillis())
                .with(RequeueRecord.Stage.REQUEUING));
        state.context().faults().reached(SlurmFaultPoint.SLURM_STORED);
    }

    private long frozenMillis() {
        return state.result() instanceof MoveResult.Moved moved
                ? Math.round(moved.cost().frozenMillis())
                : 0;
    }

    void pause() throws IOException {
        String cause = "Slurm has not started the job on " + state.record().target() + " in time: "
                + (state.trouble().isEmpty() ? state.waitsFor() : state.trouble());
        long now = System.currentTimeMillis();
        MoveResult stored;
        try {
            stored = state.moveTo(Job.STORAGE);
        } catch (OperatorException inDoubt) {
            state.noteTrouble(inDoubt);
            return;
        }
        if (stored.succeeded()) {
            state.setResult(stored);
            state.interim().clear();
            state.store(state.record().paused(true, now));
            allocation.dropTarget(cause);
        } else {
            LOG.warn(
                    LogEvent.SLURM_FAILED,
                    "freezing job {}, which cannot be stored ({}): {}",
                    state.job().label(),
                    stored.describe(),
                    cause);
            state.interim().setFrozen(true);
            state.store(state.record().paused(true, System.currentTimeMillis()));
        }
    }

    private void thaw() throws IOException {
        state.interim().setFrozen(false);
        if (state.record().isPaused()) {
            state.store(state.record().paused(false, System.currentTimeMillis()));
        }
    }

    void enterLocalAllocation() throws IOException {
        Optional<BatchProxy> proxy = BatchProxy.find(state.context().self(), state.job())
                .filter(found -> found.awaits(state.job().id()));
        if (proxy.isPresent()) {
            thaw();
            Set<Integer> processes = state.interim().processes();
            state.interim().giveTo(proxy.get());
            processes.forEach(proxy.get()::shareProcessors);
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
        state.context().faults().reached(SlurmFaultPoint.SLURM_ALLOCATED);
        thaw();
        try {
            state.setResult(state.moveTo(state.record().target()));
        } catch (OperatorException inDoubt) {
            state.end().completeExceptionally(inDoubt);
            return;
        } finally {
            state.timers().restartWait();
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
            state.timers().forgetRelease();
        }
    }

    /** Ends a job that Slurm has ended, as Slurm would have done. {@link RequeueEnd#cleanUp} kills the rest. */
    void endProcesses() throws IOException {
        state.setResult(new MoveResult.Ended());
        state.interim().setFrozen(false);
        if (state.interim().processes().contains(state.job().firstPid())) {
            ProcessId first = new ProcessId(state.job().firstPid(), state.job().firstStartTicks());
            first.signal(SIGTERM);
            first.awaitEnd(KILL_WAIT_MILLIS);
        }
        ending.finish(Optional.empty());
    }
}
