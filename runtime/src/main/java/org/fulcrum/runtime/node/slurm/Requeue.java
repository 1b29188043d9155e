package org.fulcrum.runtime.node.slurm;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.steps.FaultPoints;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.InterimGroup;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmException;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.wire.RecordFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one running job from its allocation to a new one (docs/administrators/slurm.md). Each step reads the job's
 * state in Slurm, and does what is missing. So a step can be repeated after any failure, also by the next runtime. One
 * thread calls {@link #begin} and {@link #run}.
 */
final class Requeue {
    private static final Logger LOG = LoggerFactory.getLogger(Requeue.class);
    private static final long FIRST_POLL_NANOS = 200_000_000;
    private static final long MAX_POLL_NANOS = 2_000_000_000;

    /** Time for which Slurm may leave the job waiting before another node is tried. */
    static final Duration START_TIMEOUT = Duration.ofSeconds(90);

    /** Time between SIGTERM and SIGKILL for a job that Slurm has ended, as Slurm's default. */
    private static final int KILL_WAIT_MILLIS = 30_000;

    private static final int RESERVATION_EXTRA_MINUTES = 30;

    /** The parts of the node that all requeues use. */
    record Context(
            String self,
            JobMoves moves,
            LocalJobs jobs,
            SlurmWatch watch,
            RecordFiles<RequeueRecord> records,
            FaultPoints faults) {}

    private final Context context;
    private final Job job;
    private final JobMoves.Options options;
    private final Consumer<Reason> warnings;
    private final InterimGroup interim;
    private final String reservation;
    private final CompletableFuture<MoveResult> end = new CompletableFuture<>();
    private RequeueRecord record;
    private MoveResult result = rolledBack("the handover was interrupted");
    private String reservedNode = "";
    private OptionalLong releasedNanos = OptionalLong.empty();
    private long pollNanos = FIRST_POLL_NANOS;
    private volatile String trouble = "";
    private volatile boolean isStopped;
    private volatile boolean hasRequeued;

    Requeue(Context context, RequeueRecord record, JobMoves.Options options, Consumer<Reason> warnings) {
        this.context = context;
        this.record = record;
        this.options = options;
        this.warnings = warnings;
        job = record.job();
        interim = new InterimGroup(job.uid(), job.slurmId());
        reservation = BatchProxy.reservationOf(job.id());
    }

    private static MoveResult rolledBack(String cause) {
        return new MoveResult.RolledBack(Obstacle.SLURM.blocker(cause));
    }

    Job job() {
        return job;
    }

    /** Returns the result. It is an {@link OperatorException} while the move of the processes is in doubt. */
    CompletableFuture<MoveResult> end() {
        return end;
    }

    /** Returns why the last step has failed, or the empty text. */
    String trouble() {
        return trouble;
    }

    /** Returns whether Slurm has ended the job's allocation for this handover. */
    boolean hasRequeued() {
        return hasRequeued;
    }

    /** Leaves the rest to the next runtime. */
    void stop() {
        isStopped = true;
    }

    private void store(RequeueRecord next) throws IOException {
        context.records.store(job.id(), next);
        record = next;
    }

    /** Reserves room, takes the processes out of Slurm's reach, and requeues the job. */
    void begin(SlurmJob slurmJob, BatchProxy proxy) {
        try {
            store(record);
            reserve();
            context.faults.reached(SlurmFaultPoint.SLURM_RESERVED);
            interim.takeFrom(proxy);
            context.faults.reached(SlurmFaultPoint.SLURM_DETACHED);
            if (proxy.job().hasRunningStep()) {
                throw new IOException("the script has just started srun");
            }
            store(record.with(RequeueRecord.Stage.REQUEUING));
            requeue(slurmJob);
        } catch (IOException | RuntimeException | Error e) {
            result = rolledBack("the handover to " + record.target() + " has failed: " + Failures.describe(e));
            if (e instanceof SlurmException failed && failed.isRefusal()) {
                record = record.with(RequeueRecord.Stage.PREPARING);
            }
        }
    }

    private void requeue(SlurmJob slurmJob) throws IOException {
        LOG.info(LogEvent.SLURM_HANDOVER, "requeuing job {} for an allocation on {}", job.label(), record.target());
        SlurmController.requeue(slurmJob);
        hasRequeued = true;
        releasedNanos = OptionalLong.empty();
        pollNanos = FIRST_POLL_NANOS;
        context.faults.reached(SlurmFaultPoint.SLURM_REQUEUED);
    }

    /** Returns when the job has an allocation or has ended, and nothing is left behind. */
    void run() {
        while (!isStopped) {
            try {
                if (step()) {
                    end.complete(result);
                    return;
                }
                trouble = "";
            } catch (IOException | RuntimeException | Error e) {
                if (!trouble.equals(Failures.describe(e))) {
                    trouble = Failures.describe(e);
                    LOG.warn(
                            LogEvent.SLURM_FAILED,
                            "the handover of job {} has not ended, trying again: {}",
                            job.label(),
                            trouble);
                }
            }
            LockSupport.parkNanos(pollNanos);
            pollNanos = Math.min(MAX_POLL_NANOS, pollNanos + pollNanos / 8);
        }
        end.completeExceptionally(new OperatorException(
                "stopping", "node " + context.self + " is stopping; its next runtime continues the handover"));
    }

    private boolean step() throws IOException {
        if (context.moves.openMoves().stream().anyMatch(move -> move.job().id().equals(job.id()))) {
            return false;
        }
        if (record.stage() == RequeueRecord.Stage.PREPARING) {
            Optional<BatchProxy> proxy = BatchProxy.find(context.self, job.slurmId(), job.uid());
            if (proxy.isPresent()) {
                interim.giveTo(proxy.get());
            } else {
                endProcesses();
            }
            store(record.with(RequeueRecord.Stage.DONE));
        }

        if (record.stage() == RequeueRecord.Stage.REQUEUING && advance(livingJob())) {
            store(record.with(RequeueRecord.Stage.DONE));
            context.faults.reached(SlurmFaultPoint.SLURM_MOVED);
        }
        if (record.stage() == RequeueRecord.Stage.DONE) {
            cleanUp();
            return true;
        }
        return false;
    }

    private Optional<SlurmJob> livingJob() throws IOException {
        return SlurmController.job(job.slurmId()).filter(found -> !found.isOver());
    }

    /** Returns true when the job is in its new allocation, or has ended in Slurm. */
    private boolean advance(Optional<SlurmJob> living) throws IOException {
        LocalJobs.Fate fate = context.jobs.fateOf(job);
        if (fate == LocalJobs.Fate.HAS_LEFT) {
            return true;
        }
        if (living.isEmpty()) {
            endProcesses();
            return true;
        }
        SlurmJob slurmJob = living.get();
        if (slurmJob.isPending()) {
            requestAllocation(slurmJob);
        } else if (slurmJob.restarts() <= record.restarts()
                || !slurmJob.reservation().equals(reservation)) {
            if (slurmJob.isRunning() || slurmJob.state().equals("SUSPENDED")) {
                requeue(slurmJob);
            }
        } else if (slurmJob.isRunning() && !slurmJob.reason().equals("Prolog") && fate == LocalJobs.Fate.RUNS_HERE) {
            // If the script has ended, the new proxy asks for its status and ends the job.
            return record.target().equals(context.self) ? enterLocalAllocation() : moveProcesses(slurmJob);
        }
        return false;
    }

    private void reserve() throws IOException {
        boolean isLocal = record.target().equals(context.self);
        // The whole local node, because it may be drained. No other job must start while it is open.
        SlurmController.reserve(
                reservation,
                record.target(),
                isLocal ? 0 : record.cores(),
                job.uid(),
                record.minutesLeft(RESERVATION_EXTRA_MINUTES),
                isLocal);
        reservedNode = record.target();
    }

    private void requestAllocation(SlurmJob slurmJob) throws IOException {
        if (releasedNanos.isPresent() && System.nanoTime() - releasedNanos.getAsLong() > START_TIMEOUT.toNanos()) {
            SlurmController.setHeld(slurmJob, true);
            result = rolledBack(
                    "Slurm has not started the job on " + record.target() + " within 90 s: " + slurmJob.reason());
            changeTarget(record.restarts());
        } else if (releasedNanos.isEmpty()) {
            release(slurmJob);
        } else if (record.target().equals(context.self)) {
            openLocalNode();
        }
    }

    /** Alternates between this node and the first target. */
    private void changeTarget(int restarts) throws IOException {
        store(record.withTarget(record.target().equals(context.self) ? record.firstTarget() : context.self, restarts));
        releasedNanos = OptionalLong.empty();
    }

    /** The job is held whenever it lacks the reservation. Without it, the proxy would start the script. */
    private void release(SlurmJob slurmJob) throws IOException {
        try {
            if (!reservedNode.equals(record.target())) {
                SlurmController.setHeld(slurmJob, true);
                if (!slurmJob.reservation().isEmpty()) {
                    SlurmController.update(slurmJob, "ReservationName=");
                }
                SlurmController.removeReservation(reservation);
                reserve();
            }
            SlurmController.update(
                    slurmJob,
                    "ReqNodeList=",
                    "ReservationName=" + reservation,
                    "TimeLimit=" + record.minutesLeft(0),
                    "StartTime=now");
        } catch (SlurmException failed) {
            reservedNode = "";
            // If the controller answers this question, it has refused the request.
            if (SlurmController.job(job.slurmId()).filter(SlurmJob::isPending).isPresent()) {
                result = rolledBack("Slurm has no room on " + record.target() + ": " + failed.getMessage());
                changeTarget(record.restarts());
            }
            throw failed;
        }
        if (record.target().equals(context.self)) {
            openLocalNode();
        }
        SlurmController.setHeld(slurmJob, false);
        releasedNanos = OptionalLong.of(System.nanoTime());
        pollNanos = FIRST_POLL_NANOS;
        context.faults.reached(SlurmFaultPoint.SLURM_RELEASED);
    }

    private void openLocalNode() throws IOException {
        context.watch.undrainingJobs().add(job.id());
        Optional<SlurmNode> drained = SlurmController.node(context.self).filter(SlurmNode::isDrained);
        if (drained.isPresent()) {
            store(record.withDrainReason(
                    drained.get().reason().isEmpty() ? "unknown" : drained.get().reason()));
            SlurmController.resume(context.self);
        }
    }

    private boolean enterLocalAllocation() throws IOException {
        Optional<BatchProxy> proxy =
                BatchProxy.find(context.self, job.slurmId(), job.uid()).filter(found -> found.awaits(job.id()));
        if (proxy.isPresent()) {
            Set<Integer> processes = interim.processes();
            interim.giveTo(proxy.get());
            processes.forEach(proxy.get()::shareProcessors);
            LOG.info(LogEvent.SLURM_HANDOVER, "job {} has an allocation on this node again", job.label());
        }
        return proxy.isPresent();
    }

    private boolean moveProcesses(SlurmJob slurmJob) throws IOException {
        context.faults.reached(SlurmFaultPoint.SLURM_ALLOCATED);
        try {
            result = context.moves.move(job, record.target(), options, warnings);
        } catch (OperatorException inDoubt) {
            end.completeExceptionally(inDoubt);
            return false;
        }
        if (result instanceof MoveResult.Refused(List<Reason> blockers)) {
            // The job has lost its allocation, so this is more than a refusal.
            result = new MoveResult.RolledBack(Reason.blocker(
                    blockers.getFirst().code(), Verdict.of(blockers, 0, 0).blockers()));
        }
        if (!result.succeeded() && !(result instanceof MoveResult.Ended)) {
            changeTarget(slurmJob.restarts());
        }
        return result.succeeded();
    }

    /** Ends a job that Slurm has ended, as Slurm would have done. {@link #cleanUp} kills the rest. */
    private void endProcesses() throws IOException {
        result = new MoveResult.Ended();
        if (interim.processes().contains(job.firstPid())) {
            ProcessId first = new ProcessId(job.firstPid(), job.firstStartTicks());
            first.signal(SIGTERM);
            first.awaitEnd(KILL_WAIT_MILLIS);
        }
    }

    private void cleanUp() throws IOException {
        interim.remove();
        if (!record.drainReason().isEmpty()) {
            SlurmController.drain(context.self, record.drainReason());
        }
        context.watch.undrainingJobs().remove(job.id());

        Optional<SlurmJob> living = livingJob();
        if (living.isPresent() && living.get().reservation().equals(reservation)) {
            SlurmController.update(living.get(), "ReservationName=");
        }
        if (living.isPresent() && living.get().isRequeueable() && !record.wasRequeueable()) {
            SlurmController.update(living.get(), "Requeue=0");
        }
        SlurmController.removeReservation(reservation);
        context.records.delete(job.id());
    }
}
