package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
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
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.JobSteps;
import org.fulcrum.runtime.lifecycle.StepResult;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;

/**
 * Takes one running job from its allocation to a new one, or into storage and Slurm's queue. Carries out the steps of
 * {@link RequeueRules}.
 */
final class Requeue implements JobSteps {
    /** The pause between two questions to Slurm grows from the first of these times to the second. */
    private static final long FIRST_POLL_MILLIS = 200;

    private static final long MAX_POLL_MILLIS = 2_000;

    /** The facts with which a new handover begins. {@code afterReservation} frees the room that a placeholder holds. */
    record Beginning(SlurmJob slurmJob, SlurmAllocation allocation, Runnable afterReservation) {}

    private final RequeueState state;
    private final AllocationSteps allocation;
    private final ProcessSteps processes;
    private final RequeueEnd ending;
    private final Instant started;
    private Optional<Beginning> beginning;
    private long pollMillis = FIRST_POLL_MILLIS;

    /** Without a beginning, an earlier runtime has begun the handover. */
    Requeue(
            SlurmContext context,
            RequeueRecord record,
            JobMoves.Options options,
            Consumer<Reason> warnings,
            Optional<Beginning> beginning) {
        this.beginning = beginning;
        started = Instant.ofEpochMilli(context.clock().epochMillis());
        state = new RequeueState(context, record, options, warnings, beginning.isEmpty());
        allocation = new AllocationSteps(state);
        ending = new RequeueEnd(state);
        processes = new ProcessSteps(state, allocation, ending);
    }

    static Optional<Requeue> in(JobStatus status) {
        return status.steps(JobOperation.HANDOVER, Requeue.class);
    }

    Job job() {
        return state.job();
    }

    boolean timesOut() {
        return state.record().timesOut();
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
        return !state.trouble().isEmpty() || state.record().isPaused() && state.fate() == JobProcesses.Fate.RUNS_HERE;
    }

    /** Returns what the job waits for; empty while it does not wait for Slurm. */
    Optional<JobWait> describeWait() {
        boolean isFrozen = state.record().isPaused() && state.fate() == JobProcesses.Fate.RUNS_HERE;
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
        state.context().controller().wake(job().id(), JobOperation.HANDOVER);
        return state.record().firstTarget();
    }

    /**
     * The handover is done when the job has an allocation, waits in storage or has ended, and nothing is left behind.
     */
    @Override
    public StepResult next() {
        if (beginning.isPresent()) {
            Beginning first = beginning.get();
            beginning = Optional.empty();
            new RequeueStart(state, allocation).begin(first.slurmJob, first.allocation, first.afterReservation);
            return new StepResult.Again(Duration.ZERO);
        }
        try {
            RequeueRules.Answer answer = ask();
            RequeueRules.Step step = RequeueRules.next(state.record(), facts(answer));
            RequeueRecord before = state.record();
            carryOut(step, answer);
            if (step == RequeueRules.Step.CLEAN_UP) {
                return StepResult.DONE;
            }
            if (!(answer instanceof RequeueRules.Answer.Silence)) {
                state.clearTrouble();
            }
            if (step == RequeueRules.Step.REQUEUE || step == RequeueRules.Step.RELEASE) {
                pollMillis = FIRST_POLL_MILLIS;
            }
            if (!state.record().equals(before)) {
                return new StepResult.Again(Duration.ZERO);
            }
        } catch (IOException | RuntimeException | Error e) {
            state.noteTrouble(e);
        }
        Duration pause = Duration.ofMillis(pollMillis);
        pollMillis = Math.min(MAX_POLL_MILLIS, pollMillis + pollMillis / 8);
        return new StepResult.Again(pause);
    }

    @Override
    public void ended() {
        state.end().complete(state.result());
    }

    @Override
    public void abandoned() {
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
            Optional<SlurmJob> job = state.context().slurm().job(state.job().slurmId());
            job.filter(found -> !found.isOver()).ifPresent(state.turn()::observe);
            state.setWaitsFor(job.filter(found -> !found.isAllocated())
                    .map(SlurmJob::waitsFor)
                    .orElse(""));
            return RequeueRules.Answer.of(job);
        } catch (IOException e) {
            state.noteTrouble(e);
            return new RequeueRules.Answer.Silence();
        }
    }

    private RequeueRules.Facts facts(RequeueRules.Answer answer) {
        boolean isMoving =
                state.context().controller().status(job().id()).copy().isPresent();
        return new RequeueRules.Facts(
                state.context().self(),
                answer,
                state.fate(),
                isMoving,
                state.waited(),
                state.sinceRelease(),
                state.cancelledBy().isPresent(),
                state.context().local().awaitsShutdown());
    }

    private void carryOut(RequeueRules.Step step, RequeueRules.Answer answer) throws IOException {
        Optional<SlurmJob> living =
                answer instanceof RequeueRules.Answer.Living(SlurmJob found) ? Optional.of(found) : Optional.empty();
        Optional<SlurmJob> failed =
                answer instanceof RequeueRules.Answer.Failure(Optional<SlurmJob> found) ? found : Optional.empty();
        switch (step) {
            case WAIT -> {
                if (living.isPresent()) {
                    state.turn().renew(living.get());
                }
            }
            case GIVE_BACK -> processes.giveBack();
            case PROCEED -> processes.proceed();
            case REQUEUE -> allocation.requeue(living.orElseThrow());
            case REVIVE -> allocation.revive(failed.orElseThrow());
            case RELEASE -> allocation.release(living.orElseThrow());
            case OPEN_NODE -> allocation.openLocalNode();
            case SWITCH_TARGET -> allocation.switchTarget(living.orElseThrow());
            case PAUSE -> processes.pause(answer);
            case DROP_TARGET ->
                allocation.dropTarget("Slurm has not started the job on "
                        + state.record().target() + " within 30 s: " + state.waitsFor());
            case QUEUE -> allocation.queue(living.orElseThrow());
            case TIME_OUT -> allocation.timeOut(living.orElseThrow());
            case ENTER -> processes.enterLocalAllocation();
            case MOVE -> processes.moveProcesses(living.orElseThrow());
            case END_JOB -> processes.endProcesses();
            case FINISH -> ending.finish(living);
            case CLEAN_UP -> ending.cleanUp(answer, living);
        }
    }
}
