package org.fulcrum.runtime.node.requeue;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobWait;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.steps.FaultPoints;
import org.fulcrum.runtime.node.slurm.SlurmWatch;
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
 * Takes one running job from its allocation to a new one, or into storage and Slurm's queue. Carries out the steps of
 * {@link RequeueRules}. One thread calls {@link #begin} and {@link #run}.
 */
final class Requeue {
    private static final Logger LOG = LoggerFactory.getLogger(Requeue.class);
    private static final long FIRST_POLL_NANOS = 200_000_000;
    private static final long MAX_POLL_NANOS = 2_000_000_000;

    /** Time between SIGTERM and SIGKILL for a job that Slurm has ended, as Slurm's default. */
    private static final int KILL_WAIT_MILLIS = 30_000;

    /** Slurm's limit must not end a job while it is being stored. So a job with less time left gets this time. */
    private static final long STORING_SECONDS = 600;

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
    private final Turn turn;
    private final TargetReservation reservation;
    private final CompletableFuture<MoveResult> end = new CompletableFuture<>();
    private final long startNanos = System.nanoTime();
    private final Instant started = Instant.now();
    private volatile RequeueRecord record;
    private MoveResult result = rolledBack("the handover was interrupted");
    private long requeuedNanos = startNanos;
    private OptionalLong releasedNanos = OptionalLong.empty();
    private long pollNanos = FIRST_POLL_NANOS;
    private volatile String trouble = "";
    private volatile String waitsFor = "";
    private volatile Optional<String> cancelledBy = Optional.empty();
    private volatile boolean isStopped;
    private volatile boolean hasRequeued;

    /** With {@code isInherited}, an earlier runtime has begun the handover. */
    Requeue(
            Context context,
            RequeueRecord record,
            JobMoves.Options options,
            Consumer<Reason> warnings,
            boolean isInherited) {
        this.context = context;
        this.record = record;
        this.options = options;
        this.warnings = warnings;
        job = record.job();
        interim = new InterimGroup(job.uid(), job.slurmId());
        turn = new Turn(job, isInherited);
        reservation = new TargetReservation(context.self, job);
    }

    private static MoveResult rolledBack(String cause) {
        return new MoveResult.RolledBack(Obstacle.SLURM.blocker(cause));
    }

    Job job() {
        return job;
    }

    MoveCause cause() {
        return options.cause();
    }

    /** Returns the result. It is an {@link OperatorException} while the move of the processes is in doubt. */
    CompletableFuture<MoveResult> end() {
        return end;
    }

    /** Returns whether the handover needs help, because a step has failed or the job is frozen. */
    boolean isStuck() {
        return !trouble.isEmpty() || record.isPaused() && context.jobs.fateOf(job) == LocalJobs.Fate.RUNS_HERE;
    }

    /** Returns what the job waits for; empty while it does not wait for Slurm. */
    Optional<JobWait> describeWait() {
        boolean isFrozen = record.isPaused() && context.jobs.fateOf(job) == LocalJobs.Fate.RUNS_HERE;
        return Optional.of(trouble.isEmpty() ? waitsFor : trouble)
                .filter(cause -> !cause.isEmpty())
                .map(cause -> new JobWait(
                        (isFrozen ? "is frozen, and " : "") + "waits for Slurm: " + cause, cause, started, true));
    }

    /** Returns whether Slurm has ended the job's allocation for this handover. */
    boolean hasRequeued() {
        return hasRequeued;
    }

    /** Lets the job get an allocation on this node again. Returns the former target. */
    String cancel(String by) {
        cancelledBy = Optional.of(by);
        return record.firstTarget();
    }

    /** Leaves the rest to the next runtime. */
    void stop() {
        isStopped = true;
    }

    private void store(RequeueRecord next) throws IOException {
        context.records.store(job.id(), next);
        record = next;
    }

    private Ticket ticket() {
        return record.ticket(System.currentTimeMillis());
    }

    /**
     * Reserves room, and takes the processes out of Slurm's reach. Then stores or requeues the job.
     *
     * @param afterReservation frees the room that a placeholder holds
     */
    void begin(SlurmJob slurmJob, BatchProxy proxy, Runnable afterReservation) {
        try {
            store(record);
            if (record.isPinned() && !reserveFirstTarget(afterReservation)) {
                return;
            }
            context.faults.reached(SlurmFaultPoint.SLURM_RESERVED);
            writeTicket(slurmJob);
            interim.takeFrom(proxy);
            context.faults.reached(SlurmFaultPoint.SLURM_DETACHED);
            if (proxy.hasRunningStep(job)) {
                throw new IOException("the script has just started srun");
            }
            if (cancelledBy.isPresent()) {
                result = cancelled();
            } else if (ticket().state() == Ticket.State.MOVING) {
                store(record.with(RequeueRecord.Stage.REQUEUING));
                requeuedNanos = System.nanoTime();
                requeue(slurmJob);
            } else {
                storeAllParts(slurmJob);
            }
        } catch (OperatorException inDoubt) {
            end.completeExceptionally(inDoubt);
        } catch (IOException | RuntimeException | Error e) {
            result = rolledBack("the handover to " + record.target() + " has failed: " + Failures.describe(e));
            if (e instanceof SlurmException failed && failed.isRefusal()) {
                record = record.with(RequeueRecord.Stage.PREPARING);
            }
        }
    }

    /** The first part is the last one, so that its fate is the job's. If it stays, the holders resume the others. */
    private void storeAllParts(SlurmJob slurmJob) throws IOException, OperatorException {
        if (!job.hasPeers()) {
            result = context.moves.move(job, Job.STORAGE, options, warnings);
            return;
        }
        try {
            result = context.jobs.askAll(
                    context.jobs.nodesOf(slurmJob), new JobRequest.StoreParts(job.slurmId(), options.cause()));
        } catch (OperatorException e) {
            throw new IOException(e.getMessage(), e);
        }
        if (result.succeeded()) {
            MoveResult others = result;
            others.warnings().forEach(warnings);
            result = rolledBack("the handover was interrupted");
            result = context.moves.move(job, Job.STORAGE, options, warnings).plus(others.withWarnings(List.of()));
        }
    }

    private boolean reserveFirstTarget(Runnable afterReservation) throws IOException {
        try {
            reservation.create(record);
            return true;
        } catch (SlurmException failed) {
            result = new MoveResult.Refused(
                    List.of(Obstacle.SLURM.blocker("Slurm cannot reserve room on " + record.target()
                            + " for the job's remaining time; a job has just started there, or another reservation is in the way: "
                            + failed.getMessage())));
            return false;
        } finally {
            afterReservation.run();
        }
    }

    /** If the node dies after this, Slurm requeues the job, and the next proxy finds the ticket. */
    private void writeTicket(SlurmJob slurmJob) throws IOException {
        Ticket ticket = ticket();
        long left = Ticket.secondsUntil(slurmJob.times().endSeconds() * 1000, System.currentTimeMillis());
        boolean needsTime =
                ticket.state() != Ticket.State.MOVING && left != 0 && left < STORING_SECONDS && !slurmJob.isPreempted();
        boolean isWritten = SlurmController.change(
                job.slurmId(),
                now -> now.isRunning()
                        ? Stream.of(TicketSettings.comment(now, ticket), "Requeue=1", "EndTime=now+" + STORING_SECONDS)
                                .limit(needsTime ? 3 : 2)
                                .toList()
                        : List.of());
        if (!isWritten) {
            throw new IOException("the job no longer runs");
        }
    }

    private MoveResult cancelled() {
        return new MoveResult.RolledBack(
                Reason.blocker(MoveResult.RolledBack.CANCELLED, "cancelled by " + cancelledBy.orElseThrow()));
    }

    /** Returns when the job has an allocation, waits in storage or has ended, and nothing is left behind. */
    void run() {
        while (!isStopped) {
            try {
                RequeueRules.Answer answer = ask();
                RequeueRules.Step step = RequeueRules.next(record, facts(answer));
                RequeueRecord before = record;
                carryOut(step, answer);
                if (step == RequeueRules.Step.CLEAN_UP) {
                    end.complete(result);
                    return;
                }
                trouble = answer instanceof RequeueRules.Answer.Silence ? trouble : "";
                if (!record.equals(before)) {
                    continue;
                }
            } catch (IOException | RuntimeException | Error e) {
                noteTrouble(e);
            }
            LockSupport.parkNanos(pollNanos);
            pollNanos = Math.min(MAX_POLL_NANOS, pollNanos + pollNanos / 8);
        }
        end.completeExceptionally(new OperatorException(
                "stopping", "node " + context.self + " is stopping; its next runtime continues the handover"));
    }

    private void noteTrouble(Throwable failure) {
        if (!trouble.equals(Failures.describe(failure))) {
            trouble = Failures.describe(failure);
            LOG.warn(
                    LogEvent.SLURM_FAILED,
                    "the handover of job {} has not ended, trying again: {}",
                    job.label(),
                    trouble);
        }
    }

    /** The processes of a job that still has its allocation must return to it, also while the controller is down. */
    private RequeueRules.Answer ask() {
        if (record.stage() == RequeueRecord.Stage.PREPARING) {
            return new RequeueRules.Answer.Silence();
        }
        try {
            Optional<SlurmJob> living = SlurmController.job(job.slurmId()).filter(found -> !found.isOver());
            waitsFor = living.filter(found -> !found.isAllocated())
                    .map(SlurmJob::waitsFor)
                    .orElse("");
            return living.<RequeueRules.Answer>map(RequeueRules.Answer.Living::new)
                    .orElse(new RequeueRules.Answer.End());
        } catch (IOException e) {
            noteTrouble(e);
            return new RequeueRules.Answer.Silence();
        }
    }

    private RequeueRules.Facts facts(RequeueRules.Answer answer) {
        long now = System.nanoTime();
        boolean isMoving = context.moves.openMoves().stream()
                .anyMatch(move -> move.job().id().equals(job.id()));
        return new RequeueRules.Facts(
                context.self,
                answer,
                context.jobs.fateOf(job),
                isMoving,
                Duration.ofNanos(now - requeuedNanos),
                releasedNanos.stream()
                        .mapToObj(since -> Duration.ofNanos(now - since))
                        .findFirst(),
                cancelledBy.isPresent(),
                context.watch.node().filter(SlurmNode::awaitsShutdown).isPresent());
    }

    private void carryOut(RequeueRules.Step step, RequeueRules.Answer answer) throws IOException {
        Optional<SlurmJob> living =
                answer instanceof RequeueRules.Answer.Living(SlurmJob found) ? Optional.of(found) : Optional.empty();
        switch (step) {
            case WAIT -> {
                if (living.isPresent()) {
                    turn.renew(living.get());
                }
            }
            case GIVE_BACK -> giveBack();
            case PROCEED -> {
                interim.clear();
                // The ticket has the time that was left before the job was stored.
                store(record.paused(true, System.currentTimeMillis() - frozenMillis())
                        .with(RequeueRecord.Stage.REQUEUING));
                context.faults.reached(SlurmFaultPoint.SLURM_STORED);
            }
            case REQUEUE -> requeue(living.orElseThrow());
            case RELEASE -> release(living.orElseThrow());
            case OPEN_NODE -> openLocalNode();
            case SWITCH_TARGET -> switchTarget(living.orElseThrow());
            case PAUSE -> pause();
            case DROP_TARGET ->
                dropTarget("Slurm has not started the job on " + record.target() + " within 30 s: " + waitsFor);
            case QUEUE -> queue(living.orElseThrow());
            case ENTER -> enterLocalAllocation();
            case MOVE -> moveProcesses(living.orElseThrow());
            case END_JOB -> endProcesses();
            case FINISH -> finish(living);
            case CLEAN_UP -> cleanUp(answer, living);
        }
    }

    private long frozenMillis() {
        return result instanceof MoveResult.Moved moved
                ? Math.round(moved.cost().frozenMillis())
                : 0;
    }

    private void giveBack() throws IOException {
        Optional<BatchProxy> proxy = BatchProxy.find(context.self, job);
        if (proxy.isPresent()) {
            interim.giveTo(proxy.get());
            finish(Optional.empty());
        } else {
            endProcesses();
        }
    }

    private void requeue(SlurmJob slurmJob) throws IOException {
        Ticket ticket = ticket();
        LOG.info(
                LogEvent.SLURM_HANDOVER,
                "requeuing job {} for an allocation on {}",
                job.label(),
                record.isPinned() ? record.target() : "any node");
        if (record.isPinned() || ticket.goesFirst()) {
            turn.keep(
                    slurmJob,
                    record.isPinned() && !isLocal() ? Set.of(record.target()) : Set.of(),
                    Math.ceilDiv(ticket.leftSeconds(), 60));
        }
        SlurmController.requeue(slurmJob, record.isPinned() || ticket.state() == Ticket.State.HELD);
        hasRequeued = true;
        releasedNanos = OptionalLong.empty();
        pollNanos = FIRST_POLL_NANOS;
        context.faults.reached(SlurmFaultPoint.SLURM_REQUEUED);
    }

    private boolean isLocal() {
        return record.target().equals(context.self);
    }

    private void release(SlurmJob slurmJob) throws IOException {
        try {
            reservation.bind(slurmJob, record);
        } catch (SlurmException failed) {
            // If the controller answers this question, it has refused the request.
            if (SlurmController.job(job.slurmId()).filter(SlurmJob::isPending).isPresent()) {
                leaveTarget("Slurm has no room on " + record.target() + ": " + failed.getMessage(), record.restarts());
            }
            throw failed;
        }
        if (isLocal()) {
            openLocalNode();
        }
        if (isLocal() || job.hasPeers()) {
            Tickets.awaitNextSecond();
        }
        SlurmController.setHeld(slurmJob, false);
        releasedNanos = OptionalLong.of(System.nanoTime());
        pollNanos = FIRST_POLL_NANOS;
        turn.pass();
        context.faults.reached(SlurmFaultPoint.SLURM_RELEASED);
    }

    private void switchTarget(SlurmJob slurmJob) throws IOException {
        if (slurmJob.isPending()) {
            SlurmController.setHeld(slurmJob, true);
        }
        leaveTarget(
                "Slurm has not started the job on " + record.target() + " within 90 s: " + slurmJob.reason(),
                slurmJob.isPending() ? record.restarts() : slurmJob.restarts());
    }

    /** A job with processes alternates between this node and the first target. */
    private void leaveTarget(String cause, int restarts) throws IOException {
        if (context.jobs.fateOf(job) == LocalJobs.Fate.IS_STORED) {
            dropTarget(cause);
            return;
        }
        result = cancelledBy.isPresent() ? cancelled() : rolledBack(cause);
        store(record.withTarget(isLocal() && cancelledBy.isEmpty() ? record.firstTarget() : context.self, restarts));
        releasedNanos = OptionalLong.empty();
    }

    private void dropTarget(String cause) throws IOException {
        warnings.accept(Obstacle.SLURM.warning(cause + "; the job is stored, and resumes where Slurm starts it"));
        store(record.withTarget(Job.STORAGE, record.restarts()));
    }

    private void pause() throws IOException {
        String cause = "Slurm has not started the job on " + record.target() + " in time: "
                + (trouble.isEmpty() ? waitsFor : trouble);
        long now = System.currentTimeMillis();
        MoveResult stored;
        try {
            stored = context.moves.move(job, Job.STORAGE, options, warnings);
        } catch (OperatorException inDoubt) {
            noteTrouble(inDoubt);
            return;
        }
        if (stored.succeeded()) {
            result = stored;
            interim.clear();
            store(record.paused(true, now));
            dropTarget(cause);
        } else {
            LOG.warn(
                    LogEvent.SLURM_FAILED,
                    "freezing job {}, which cannot be stored ({}): {}",
                    job.label(),
                    stored.describe(),
                    cause);
            interim.setFrozen(true);
            store(record.paused(true, System.currentTimeMillis()));
        }
    }

    private void thaw() throws IOException {
        interim.setFrozen(false);
        if (record.isPaused()) {
            store(record.paused(false, System.currentTimeMillis()));
        }
    }

    private void queue(SlurmJob slurmJob) throws IOException {
        Tickets.queue(slurmJob, ticket());
        turn.pass();
        context.faults.reached(SlurmFaultPoint.SLURM_QUEUED);
        store(record.with(RequeueRecord.Stage.DONE));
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

    private void enterLocalAllocation() throws IOException {
        Optional<BatchProxy> proxy = BatchProxy.find(context.self, job).filter(found -> found.awaits(job.id()));
        if (proxy.isPresent()) {
            thaw();
            Set<Integer> processes = interim.processes();
            interim.giveTo(proxy.get());
            processes.forEach(proxy.get()::shareProcessors);
            LOG.info(LogEvent.SLURM_HANDOVER, "job {} has an allocation on this node again", job.label());
            finish(Optional.empty());
        }
    }

    private void moveProcesses(SlurmJob slurmJob) throws IOException {
        if (record.hasPlaceholder()) { // the reservation keeps all other jobs off the node
            reservation.remove(Optional.of(slurmJob));
        }
        context.faults.reached(SlurmFaultPoint.SLURM_ALLOCATED);
        thaw();
        try {
            result = context.moves.move(job, record.target(), options, warnings);
        } catch (OperatorException inDoubt) {
            end.completeExceptionally(inDoubt);
            return;
        } finally {
            requeuedNanos = System.nanoTime();
        }
        if (result instanceof MoveResult.Refused(List<Reason> blockers)) {
            // The job has lost its allocation, so this is more than a refusal.
            result = new MoveResult.RolledBack(Reason.blocker(
                    blockers.getFirst().code(), Verdict.of(blockers, 0, 0).blockers()));
        }
        if (result.succeeded()) {
            finish(Optional.empty());
        } else if (!(result instanceof MoveResult.Ended)) {
            store(record.withTarget(context.self, slurmJob.restarts()));
            releasedNanos = OptionalLong.empty();
        }
    }

    /** Ends a job that Slurm has ended, as Slurm would have done. {@link #cleanUp} kills the rest. */
    private void endProcesses() throws IOException {
        result = new MoveResult.Ended();
        interim.setFrozen(false);
        if (interim.processes().contains(job.firstPid())) {
            ProcessId first = new ProcessId(job.firstPid(), job.firstStartTicks());
            first.signal(SIGTERM);
            first.awaitEnd(KILL_WAIT_MILLIS);
        }
        finish(Optional.empty());
    }

    private void finish(Optional<SlurmJob> living) throws IOException {
        boolean hasResumed = living.filter(found -> found.isOn(record.target())
                        && (hasResumedHere()
                                || Ticket.of(found).filter(Ticket::isOpen).isEmpty()))
                .isPresent();
        if (hasResumed
                && result instanceof MoveResult.Moved(MoveCost cost, List<Reason> _)
                && cost.to().equals(Job.STORAGE)) {
            double totalMillis = (System.nanoTime() - startNanos) / 1e6;
            result = new MoveResult.Moved(new MoveCost(cost.from(), record.target(), cost.bytes(), totalMillis, (double)
                    (System.currentTimeMillis() - record.pausedMillis())));
        }
        store(record.with(RequeueRecord.Stage.DONE));
        context.faults.reached(SlurmFaultPoint.SLURM_MOVED);
    }

    private void cleanUp(RequeueRules.Answer answer, Optional<SlurmJob> living) throws IOException {
        interim.remove();
        if (answer instanceof RequeueRules.Answer.Silence) {
            throw new IOException(trouble);
        }
        if (!record.drainReason().isEmpty()) {
            SlurmController.drain(context.self, record.drainReason());
        }
        context.watch.undrainingJobs().remove(job.id());
        turn.pass();
        Ticket ticket = ticket();
        boolean isLatest = living.flatMap(Ticket::of)
                .filter(stored -> stored.isOpen() && stored.restarts() > ticket.restarts())
                .isEmpty();
        if (isLatest && !record.firstTarget().equals(Job.STORAGE)) {
            reservation.remove(living);
        }
        // The node that resumes a stored job settles its ticket.
        if (isLatest
                && living.isPresent()
                && context.jobs.fateOf(job) != LocalJobs.Fate.IS_STORED
                && !hasResumedHere()) {
            settle(ticket);
        }
        context.records.delete(job.id());
    }

    private boolean hasResumedHere() {
        return record.isPaused() && context.jobs.fateOf(job) == LocalJobs.Fate.HAS_LEFT;
    }

    private void settle(Ticket ticket) throws IOException {
        if (record.ticketText().isEmpty()) { // release 0.2 has begun the handover
            SlurmController.change(
                    job.slurmId(),
                    now -> now.isRequeueable() && !record.wasRequeueable() ? List.of("Requeue=0") : List.of());
            return;
        }
        Tickets.settle(job.slurmId(), ticket, record.endMillis(System.currentTimeMillis()));
    }
}
