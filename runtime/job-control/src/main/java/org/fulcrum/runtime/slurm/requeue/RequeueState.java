package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The shared state of the steps of one {@link Requeue}. Only these steps change it, except in {@link #cancel}. */
final class RequeueState {
    private static final Logger LOG = LoggerFactory.getLogger(RequeueState.class);

    private final SlurmContext context;
    private final Job job;
    private final JobMoves.Options options;
    private final Consumer<Reason> warnings;
    private final Turn turn;
    private final TargetReservation reservation;
    private final long startMillis;
    private final CompletableFuture<MoveResult> end = new CompletableFuture<>();
    private volatile RequeueRecord record;
    private MoveResult result = rolledBack("the handover was interrupted");
    private volatile String trouble = "";
    private volatile String waitsFor = "";
    private volatile Optional<String> cancelledBy = Optional.empty();
    private volatile boolean hasRequeued;
    private long requeuedMillis;
    private Optional<Long> releasedMillis = Optional.empty();

    RequeueState(
            SlurmContext context,
            RequeueRecord record,
            JobMoves.Options options,
            Consumer<Reason> warnings,
            boolean isInherited) {
        this.context = context;
        this.record = record;
        this.options = options;
        this.warnings = warnings;
        job = record.job();
        startMillis = context.clock().millis();
        requeuedMillis = startMillis;
        turn = new Turn(context.slurm(), context.clock(), job, isInherited);
        reservation = new TargetReservation(context, job);
    }

    static MoveResult rolledBack(String cause) {
        return new MoveResult.RolledBack(Obstacle.SLURM.blocker(cause));
    }

    SlurmContext context() {
        return context;
    }

    Job job() {
        return job;
    }

    JobMoves.Options options() {
        return options;
    }

    Consumer<Reason> warnings() {
        return warnings;
    }

    Turn turn() {
        return turn;
    }

    TargetReservation reservation() {
        return reservation;
    }

    long totalMillis() {
        return context.clock().millis() - startMillis;
    }

    /** Begins the wait for an allocation again. */
    void restartWait() {
        requeuedMillis = context.clock().millis();
    }

    /** Returns the length of the wait for an allocation. */
    Duration waited() {
        return Duration.ofMillis(context.clock().millis() - requeuedMillis);
    }

    /** Records that Slurm may start the job from now on. */
    void noteRelease() {
        releasedMillis = Optional.of(context.clock().millis());
    }

    void forgetRelease() {
        releasedMillis = Optional.empty();
    }

    /** Returns the time since {@link #noteRelease}; empty without a release. */
    Optional<Duration> sinceRelease() {
        return releasedMillis.map(since -> Duration.ofMillis(context.clock().millis() - since));
    }

    CompletableFuture<MoveResult> end() {
        return end;
    }

    RequeueRecord record() {
        return record;
    }

    void store(RequeueRecord next) throws IOException {
        context.slurmPorts().records().store(job.id(), next);
        record = next;
    }

    /** Records that Slurm has refused the requeue, so that the job still has its allocation. Stores nothing. */
    void noteRefusedRequeue() {
        record = record.with(RequeueRecord.Stage.PREPARING);
    }

    Ticket ticket() {
        return record.ticket(context.clock().epochMillis());
    }

    /** Returns whether the present target is this node. */
    boolean isLocal() {
        return record.target().equals(context.self());
    }

    JobProcesses.Fate fate() {
        return context.jobs().fateOf(job);
    }

    /** Moves the job's processes to a node, or into storage. */
    MoveResult moveTo(String target) throws OperatorException {
        return context.ports().engine().move(job, target, options, warnings);
    }

    /** Like {@link #moveTo(String)}, with a step before the commit. */
    MoveResult moveTo(String target, JobMoves.FrozenStep step) throws OperatorException {
        return context.ports().engine().move(job, target, options.with(step), warnings);
    }

    /** Returns the result that the handover has if it ends now. */
    MoveResult result() {
        return result;
    }

    void setResult(MoveResult latest) {
        result = latest;
    }

    /** Returns why the latest step has failed; empty after a success. */
    String trouble() {
        return trouble;
    }

    void noteTrouble(Throwable failure) {
        if (!trouble.equals(Failures.describe(failure))) {
            trouble = Failures.describe(failure);
            LOG.warn(
                    LogEvent.SLURM_FAILED,
                    "the handover of job {} has not ended, trying again: {}",
                    job.label(),
                    trouble);
        }
    }

    void clearTrouble() {
        trouble = "";
    }

    /** Returns why Slurm has not started the job; empty while the job has an allocation. */
    String waitsFor() {
        return waitsFor;
    }

    void setWaitsFor(String cause) {
        waitsFor = cause;
    }

    boolean hasRequeued() {
        return hasRequeued;
    }

    void noteRequeue() {
        hasRequeued = true;
    }

    void cancel(String by) {
        cancelledBy = Optional.of(by);
    }

    Optional<String> cancelledBy() {
        return cancelledBy;
    }

    /** Returns the result of a cancelled handover. */
    MoveResult cancelled() {
        return new MoveResult.RolledBack(
                Reason.blocker(MoveResult.RolledBack.CANCELLED, "cancelled by " + cancelledBy.orElseThrow()));
    }
}
