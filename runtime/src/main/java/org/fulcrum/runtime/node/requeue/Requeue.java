package org.fulcrum.runtime.node.requeue;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.job.JobWait;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.move.steps.FaultPoints;
import org.fulcrum.runtime.node.slurm.SlurmWatch;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.wire.RecordFiles;

/**
 * Takes one running job from its allocation to a new one, or into storage and Slurm's queue. Carries out the steps of
 * {@link RequeueRules}. One thread calls {@link #begin} and {@link #run}.
 */
final class Requeue {

    /** The parts of the node that all requeues use. */
    record Context(
            String self,
            JobMoves moves,
            LocalJobs jobs,
            SlurmWatch watch,
            RecordFiles<RequeueRecord> records,
            FaultPoints faults) {}

    private final RequeueState state;
    private final AllocationSteps allocation;
    private final ProcessSteps processes;
    private final RequeueEnd ending;
    private final Instant started = Instant.now();
    private volatile boolean isStopped;

    /** With {@code isInherited}, an earlier runtime has begun the handover. */
    Requeue(
            Context context,
            RequeueRecord record,
            JobMoves.Options options,
            Consumer<Reason> warnings,
            boolean isInherited) {
        state = new RequeueState(context, record, options, warnings, isInherited);
        allocation = new AllocationSteps(state);
        ending = new RequeueEnd(state);
        processes = new ProcessSteps(state, allocation, ending);
    }

    Job job() {
        return state.job();
    }

    MoveCause cause() {
        return state.options().cause();
    }

    /** Returns the result. It is an {@link OperatorException} while the move of the processes is in doubt. */
    CompletableFuture<MoveResult> end() {
        return state.end();
    }

    /** Returns whether the handover needs help, because a step has failed or the job is frozen. */
    boolean isStuck() {
        return !state.trouble().isEmpty() || state.record().isPaused() && state.fate() == LocalJobs.Fate.RUNS_HERE;
    }

    /** Returns what the job waits for; empty while it does not wait for Slurm. */
    Optional<JobWait> describeWait() {
        boolean isFrozen = state.record().isPaused() && state.fate() == LocalJobs.Fate.RUNS_HERE;
        return Optional.of(state.trouble().isEmpty() ? state.waitsFor() : state.trouble())
                .filter(cause -> !cause.isEmpty())
                .map(cause -> new JobWait(
                        (isFrozen ? "is frozen, and " : "") + "waits for Slurm: " + cause, cause, started, true));
    }

    /** Returns whether Slurm has ended the job's allocation for this handover. */
    boolean hasRequeued() {
        return state.hasRequeued();
    }

    /** Returns whether the handover may have requeued the job, also in an earlier runtime. */
    boolean mayHaveRequeued() {
        return state.record().stage() == RequeueRecord.Stage.REQUEUING || state.hasRequeued();
    }

    /** Lets the job get an allocation on this node again. Returns the former target. */
    String cancel(String by) {
        state.cancel(by);
        return state.record().firstTarget();
    }

    /** Leaves the rest to the next runtime. */
    void stop() {
        isStopped = true;
    }

    /** Carries out {@link RequeueStart#begin}. */
    void begin(SlurmJob slurmJob, BatchProxy proxy, Runnable afterReservation) {
        new RequeueStart(state, allocation).begin(slurmJob, proxy, afterReservation);
    }

    /** Returns when the job has an allocation, waits in storage or has ended, and nothing is left behind. */
    void run() {
        while (!isStopped) {
            try {
                RequeueRules.Answer answer = ask();
                RequeueRules.Step step = RequeueRules.next(state.record(), facts(answer));
                RequeueRecord before = state.record();
                carryOut(step, answer);
                if (step == RequeueRules.Step.CLEAN_UP) {
                    state.end().complete(state.result());
                    return;
                }
                if (!(answer instanceof RequeueRules.Answer.Silence)) {
                    state.clearTrouble();
                }
                if (!state.record().equals(before)) {
                    continue;
                }
            } catch (IOException | RuntimeException | Error e) {
                state.noteTrouble(e);
            }
            state.timers().awaitNextPoll();
        }
        state.end()
                .completeExceptionally(new OperatorException(
                        "stopping",
                        "node " + state.context().self() + " is stopping; its next daemon continues the handover"));
    }

    /** The processes of a job that still has its allocation must return to it, also while the controller is down. */
    private RequeueRules.Answer ask() {
        if (state.record().stage() == RequeueRecord.Stage.PREPARING) {
            return new RequeueRules.Answer.Silence();
        }
        try {
            Optional<SlurmJob> living =
                    SlurmController.job(state.job().slurmId()).filter(found -> !found.isOver());
            state.setWaitsFor(living.filter(found -> !found.isAllocated())
                    .map(SlurmJob::waitsFor)
                    .orElse(""));
            return living.<RequeueRules.Answer>map(RequeueRules.Answer.Living::new)
                    .orElse(new RequeueRules.Answer.End());
        } catch (IOException e) {
            state.noteTrouble(e);
            return new RequeueRules.Answer.Silence();
        }
    }

    private RequeueRules.Facts facts(RequeueRules.Answer answer) {

        boolean isMoving = state.context().moves().openMoves().stream()
                .anyMatch(move -> move.job().id().equals(state.job().id()));
        return new RequeueRules.Facts(
                state.context().self(),
                answer,
                state.fate(),
                isMoving,
                state.timers().waited(),
                state.timers().sinceRelease(),
                state.cancelledBy().isPresent(),
                state.context().watch().node().filter(SlurmNode::awaitsShutdown).isPresent());
    }

    private void carryOut(RequeueRules.Step step, RequeueRules.Answer answer) throws IOException {
        Optional<SlurmJob> living =
                answer instanceof RequeueRules.Answer.Living(SlurmJob found) ? Optional.of(found) : Optional.empty();
        switch (step) {
            case WAIT -> {
                if (living.isPresent()) {
                    state.turn().renew(living.get());
                }
            }
            case GIVE_BACK -> processes.giveBack();
            case PROCEED -> processes.proceed();
            case REQUEUE -> allocation.requeue(living.orElseThrow());
            case RELEASE -> allocation.release(living.orElseThrow());
            case OPEN_NODE -> allocation.openLocalNode();
            case SWITCH_TARGET -> allocation.switchTarget(living.orElseThrow());
            case PAUSE -> processes.pause();
            case DROP_TARGET ->
                allocation.dropTarget("Slurm has not started the job on "
                        + state.record().target() + " within 30 s: " + state.waitsFor());
            case QUEUE -> allocation.queue(living.orElseThrow());
            case ENTER -> processes.enterLocalAllocation();
            case MOVE -> processes.moveProcesses(living.orElseThrow());
            case END_JOB -> processes.endProcesses();
            case FINISH -> ending.finish(living);
            case CLEAN_UP -> ending.cleanUp(answer, living);
        }
    }
}
