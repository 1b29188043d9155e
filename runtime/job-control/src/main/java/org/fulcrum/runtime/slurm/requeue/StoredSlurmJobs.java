package org.fulcrum.runtime.slurm.requeue;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.StepResult;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.JobAccounting;
import org.fulcrum.runtime.slurm.LatestAnswer;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.KeptRooms;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The stored jobs that wait in Slurm's queue. Any node can answer for them. Thread-safe. */
public final class StoredSlurmJobs {
    private static final Logger LOG = LoggerFactory.getLogger(StoredSlurmJobs.class);

    /** A listing waits this long for the controller. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofMillis(1_500);

    /** A current answer of the controller may be this old, and so lack the ticket of a job that was just stored. */
    private static final long ANSWER_AGE_MILLIS = 5_000;

    /** The order to resume a job waits this long for Slurm. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long RESUME_NANOS = RequeueRules.RESUME_TIMEOUT.toNanos();
    private static final Duration POLL = Duration.ofMillis(500);

    /** An image that has expired stays while a Slurm job waits for it. That job is checked at this interval. */
    private static final Duration SUCCESSOR_POLL = Duration.ofMinutes(10);

    /** The steps that the first node of the site takes for a stored job. */
    enum Care {
        NONE,
        /** The job's old node has not finished the handover. */
        QUEUE,
        /** The nodes of the job's kept room have not returned in time. */
        RELEASE,
        /** Slurm has requeued a protected job. */
        REOPEN,
        /** Somebody has cancelled the job in Slurm. Its image stays for a day, in case that was a mistake. */
        CANCEL,
        /** A job that has died has reached its time limit, or the day after a cancellation is over. */
        END
    }

    private final SlurmContext context;
    private final TimedOutJobs timedOut;
    /** The Slurm jobs that have a ticket or several nodes, and the tasks of arrays, by their ids. */
    private final LatestAnswer<Map<String, SlurmJob>> withTickets;

    StoredSlurmJobs(SlurmContext context) {
        this.context = context;
        timedOut = new TimedOutJobs(context);
        withTickets = new LatestAnswer<>(
                context.ports().workers(),
                "slurm queue",
                () -> context.slurm().jobs("--states=all").stream()
                        .filter(job -> Ticket.of(job).isPresent()
                                || job.demands().nodeCount() > 1
                                || job.handle().matches("\\d+_\\d+"))
                        .collect(Collectors.toMap(SlurmJob::id, job -> job, (first, _) -> first, LinkedHashMap::new)),
                Duration.ofSeconds(2),
                context.clock()::nanos);
    }

    /** Returns the jobs of Slurm that have a ticket. If the controller is slow, its last answer counts. */
    private Optional<Map<String, SlurmJob>> known() {
        return withTickets.get(ANSWER_TIMEOUT);
    }

    /**
     * Returns whether a Slurm job with the id of a stored job is that job. A controller that has lost its state uses
     * ids again.
     */
    static boolean isRecordOf(Job job, SlurmJob found) {
        return found.owner().uid() == job.uid()
                && Ticket.of(found)
                        .map(ticket -> ticket.job().equals(Job.wholeId(job.id())))
                        .orElse(found.restarts() > 0);
    }

    private static Optional<SlurmJob> find(Map<String, SlurmJob> all, Job job) {
        return Optional.ofNullable(all.get(job.slurmId())).filter(found -> belongsTo(job, found));
    }

    private Optional<SlurmJob> ask(Job job) throws IOException {
        return context.slurm().job(job.slurmId()).filter(found -> belongsTo(job, found));
    }

    /** The ticket may be gone as soon as the first part has resumed, while the further parts are still stored. */
    private static boolean belongsTo(Job job, SlurmJob found) {
        return Ticket.of(found)
                .map(ticket -> ticket.job().equals(Job.wholeId(job.id())))
                .orElse(job.position() > 0
                        && found.demands().nodeCount() == job.parts().size()
                        && (isRecordOf(job, found) || isFirstAllocationOf(job, found)));
    }

    /** A handover can fail before its requeue. Another job that has got the same id has started later. */
    private static boolean isFirstAllocationOf(Job job, SlurmJob found) {
        long startMillis = found.times().startSeconds() * 1000;
        return found.owner().uid() == job.uid() && startMillis != 0 && startMillis <= job.startedMillis();
    }

    /** Returns the id of a job as squeue shows it, such as {@code 20_1}. Without an answer, returns the id. */
    public String handleOf(String slurmId) {
        return handles().apply(slurmId);
    }

    /** Like {@link #handleOf}, for many jobs. Asks the controller at most once. */
    public UnaryOperator<String> handles() {
        Map<String, SlurmJob> all = known().orElse(Map.of());
        return id -> Optional.ofNullable(all.get(id)).map(SlurmJob::handle).orElse(id);
    }

    /** Works like {@link JobAccounting#totals}, but returns nothing if Slurm has not answered after 3 s. */
    public Map<String, JobAccounting.Total> totals(Map<String, Long> startSeconds) {
        return startSeconds.isEmpty()
                ? Map.of()
                : new LatestAnswer<>(
                                context.ports().workers(),
                                "slurm accounting",
                                () -> new JobAccounting(context.slurm()).totals(startSeconds),
                                Duration.ZERO,
                                context.clock()::nanos)
                        .get(ANSWER_TIMEOUT.multipliedBy(2))
                        .orElse(Map.of());
    }

    /** Returns a function that describes what a stored job waits for. Asks the controller at most once. */
    public Function<StoredJob, String> descriptions() {
        Optional<Map<String, SlurmJob>> all = known();
        boolean isCurrent = withTickets.isCurrent();
        return label -> label.timeout().stream()
                .findFirst()
                .map(StoredSlurmJobs::describe)
                .or(() -> all.flatMap(found -> find(found, label.job())).map(StoredSlurmJobs::describe))
                .orElseGet(() -> {
                    if (!isCurrent || all.isEmpty()) {
                        return "it waits for Slurm, whose controller does not answer";
                    }
                    return context.clock().epochMillis() - label.storedMillis() < ANSWER_AGE_MILLIS
                            ? "it returns to Slurm's queue"
                            : "Slurm no longer has this job; " + Adoptions.advice(label.job());
                });
    }

    private static String describe(StoredJob.Timeout mark) {
        return "it has timed out; "
                + (mark.successor().isEmpty()
                        ? TimedOutJobs.advice(mark)
                        : "Slurm job " + mark.successor() + " was submitted to continue it");
    }

    private static String describe(SlurmJob job) {
        if (job.isOver()) {
            return "it has ended in Slurm as " + job.state() + (isEnded(job) ? "" : "; see `fulcrum resume`");
        }
        if (job.isAllocated()) {
            return "Slurm has started it on " + job.nodeList();
        }
        if (job.showsAdminHold()) {
            return "it " + adminHold(job);
        }
        if (isHeld(job)) {
            return "it is held in Slurm; see `fulcrum resume`";
        }
        return (KeptRooms.has(job) ? "it keeps its nodes, and waits for Slurm: " : "it waits in Slurm's queue: ")
                + job.waitsFor();
    }

    private static String adminHold(SlurmJob job) {
        return "is held in Slurm until an administrator runs `scontrol release " + job.handle() + "`";
    }

    private static boolean isHeld(SlurmJob job) {
        return job.isPending() && job.isHeld();
    }

    /** Returns one line per job that is between two allocations and waits for Slurm, if a reader may see its user. */
    public List<String> waits(IntPredicate isVisible) {
        return known().orElse(Map.of()).values().stream()
                .filter(job -> job.isPending() && isVisible.test(job.owner().uid()))
                .filter(job -> Ticket.of(job)
                        .filter(ticket -> ticket.isOpen() && ticket.state() != Ticket.State.HELD)
                        .isPresent())
                .map(job -> "job " + Job.SLURM_PREFIX + job.handle() + " has left its allocation, and waits for Slurm: "
                        + job.waitsFor())
                .toList();
    }

    /** A job that Slurm has merely forgotten stays stored. */
    static Care careFor(SlurmJob job) {
        Optional<Ticket.State> state = Ticket.of(job).map(Ticket::state);
        boolean hasDied = state.equals(Optional.of(Ticket.State.PROTECTED));
        if (job.state().equals("CANCELLED")) {
            return Care.CANCEL;
        }
        if (hasDied && job.state().matches("TIMEOUT|DEADLINE")) {
            return Care.END;
        }
        if (!job.isPending() || !job.reservation().isEmpty() && !KeptRooms.has(job)) {
            return Care.NONE;
        }
        return hasDied && !isHeld(job)
                ? Care.REOPEN
                : state.equals(Optional.of(Ticket.State.STORED)) ? Care.QUEUE : Care.NONE;
    }

    private static boolean isEnded(SlurmJob job) {
        return careFor(job) == Care.CANCEL || careFor(job) == Care.END;
    }

    private Care careNow(SlurmJob job) {
        return KeptRooms.hasExpired(job, context.clock().epochMillis()) ? Care.RELEASE : careFor(job);
    }

    /** Reports the stored jobs that need care to the controller. One node of the site calls this after each listing. */
    public void observe(List<StoreEntry> entries) {
        Set<String> outdated = new HashSet<>();
        List<Job> stored = new ArrayList<>();
        for (StoreEntry entry : entries) {
            Optional<Job> job = entry.label().map(StoredJob::job).filter(Job::isOfSlurm);
            if (timedOut.hasExpired(entry)) {
                outdated.add(entry.jobId());
            } else if (!entry.isCancelled()) {
                job.ifPresent(stored::add);
            } else if (hasExpired(entry)) {
                job.map(Job::id).ifPresent(outdated::add);
            }
        }
        Map<String, SlurmJob> all = stored.isEmpty() ? Map.of() : known().orElse(Map.of());
        stored.stream()
                .filter(job -> find(all, job)
                        .filter(found -> isEnded(found) || careNow(found) != Care.NONE && job.position() == 0)
                        .isPresent())
                .forEach(job -> outdated.add(job.id()));
        context.controller().observe(facts -> facts.withOutdatedInSlurm(outdated));
    }

    private boolean hasExpired(StoreEntry cancelled) {
        return context.clock().epochMillis() - cancelled.changedMillis() > StoreEntry.CANCELLED_AGE.toMillis();
    }

    StepResult tend(JobStatus status) {
        try {
            StoreEntry image = status.image().orElseThrow();
            if (timedOut.hasExpired(image)) {
                return timedOut.expire(status.id()) ? StepResult.DONE : new StepResult.Done(SUCCESSOR_POLL);
            }
            if (!image.isCancelled()) {
                tend(image);
            } else if (context.images()
                    .imageOf(status.id())
                    .filter(StoreEntry::isCancelled)
                    .filter(this::hasExpired)
                    .isPresent()) {
                context.images().end(status.id(), SIGTERM);
            }
            return StepResult.DONE;
        } catch (IOException | OperatorException e) {
            LOG.debug("job {} stays as it is", status.id(), e);
            return new StepResult.Failed(Failures.describe(e), true);
        }
    }

    /** Asks again, because the list may be seconds old. */
    private void tend(StoreEntry image) throws IOException, OperatorException {
        Job job = image.label().orElseThrow().job();
        Optional<SlurmJob> found = ask(job);
        switch (found.map(this::careNow).orElse(Care.NONE)) {
            case CANCEL -> {
                removeRoom(found.orElseThrow());
                context.moves().storage().setCancelled(image, true);
            }
            case END -> {
                removeRoom(found.orElseThrow());
                context.images().end(job.id(), SIGTERM);
            }
            case RELEASE -> context.tickets().rooms().remove(found.orElseThrow(), job.id());
            case QUEUE ->
                context.tickets()
                        .queue(found.orElseThrow(), found.flatMap(Ticket::of).orElseThrow());
            case REOPEN -> {
                if (context.tickets().reopen(job.slurmId(), job.parts())) {
                    tend(image);
                }
            }
            case NONE -> {}
        }
    }

    private void removeRoom(SlurmJob job) throws IOException {
        Optional<Ticket> ticket = Ticket.of(job).filter(found -> found.keptSeconds() != 0);
        if (ticket.isPresent()) {
            context.tickets().rooms().remove(job, ticket.get().job());
        }
    }

    /** Cancels a job in Slurm that has ended in storage. */
    public void cancel(StoreEntry entry) {
        Job job = entry.label().orElseThrow().job();
        try {
            Optional<SlurmJob> successor = timedOut.successorOf(entry);
            if (successor.isPresent()) {
                context.slurm().cancel(successor.get().id());
            }
            // A job that is timing out must not count as cancelled.
            Optional<SlurmJob> found = entry.timeout().isPresent() ? Optional.empty() : ask(job);
            if (found.isPresent()) {
                context.slurm().cancel(job.slurmId());
                removeRoom(found.get());
            }
        } catch (IOException e) {
            LOG.warn(
                    LogEvent.SLURM_FAILED,
                    "job {} has ended, but stays in Slurm's queue: {}",
                    job.label(),
                    e.getMessage());
        }
    }

    /**
     * Lets a job that is held wait in the queue, with its usual priority. Returns when it has resumed, or has not
     * started within 30 s.
     */
    public MoveResult resume(StoreEntry entry, boolean acceptsChangedFiles) throws OperatorException {
        long startNanos = context.clock().nanos();
        StoredJob label = entry.label().orElseThrow();
        long bytes = label.memoryBytes();
        Job job = label.timeout().isEmpty()
                ? label.job()
                : label.job().withSlurmId(resubmit(entry, new JobAction.Resubmit(0, acceptsChangedFiles)));
        try {
            if (label.timeout().isEmpty()) {
                enqueue(job, acceptsChangedFiles);
            }
            while (true) {
                context.clock().sleep(POLL);
                SlurmJob present = present(job);
                long passedNanos = context.clock().nanos() - startNanos;
                if (Ticket.of(present).filter(Ticket::isOpen).isEmpty()
                        && context.images().imageOf(job.id()).isEmpty()) {
                    return new MoveResult.Moved(
                            new MoveCost(Job.STORAGE, present.nodeList(), bytes, passedNanos / 1e6, passedNanos / 1e6));
                }
                if (isHeld(present)
                        || present.isOver()
                        || passedNanos > (present.isAllocated() ? RESUME_NANOS : START_NANOS)) {
                    throw RequeueCheck.refusal(
                            job,
                            isHeld(present)
                                    ? "is held, or has failed to resume; see `fulcrum events`"
                                    : "has not resumed yet, and does so when Slurm starts it: " + present.waitsFor());
                }
            }
        } catch (IOException e) {
            throw new OperatorException(Obstacle.SLURM.code(), Failures.describe(e));
        }
    }

    /** Queues a job that has timed out as a new Slurm job, and returns its id. */
    public String resubmit(StoreEntry entry, JobAction.Resubmit action) throws OperatorException {
        try {
            return timedOut.resubmit(entry, action);
        } catch (IOException e) {
            throw new OperatorException(Obstacle.SLURM.code(), Failures.describe(e));
        }
    }

    /**
     * Also requeues a job that has failed in Slurm while it was stored. Slurm decides whether the user may lift a hold.
     */
    private void enqueue(Job job, boolean acceptsChangedFiles) throws IOException, OperatorException {
        SlurmJob before = present(job);
        if (!isRecordOf(job, before) || before.isOver() && Ticket.of(before).isEmpty()) {
            throw forgotten(job);
        }
        if (before.isOver() && !isEnded(before)) {
            context.slurm().requeueEnded(before);
        }
        boolean unusedReopened = context.tickets().reopen(job.slurmId(), job.parts());
        SlurmJob present = present(job);
        Ticket ticket = Ticket.of(present).orElseThrow(() -> RequeueCheck.refusal(job, "has lost its AdminComment"));
        boolean isInHandover = !before.isOver() && present.reservation().equals(BatchProxy.reservationOf(ticket.job()));
        if (!present.isPending()
                || !(ticket.state() == Ticket.State.HELD || present.isHeld() && !isInHandover || acceptsChangedFiles)) {
            return;
        }
        Ticket ordered = (acceptsChangedFiles ? ticket.with(Ticket.Flag.FORCE) : ticket).without(Ticket.Flag.RESTART);
        if (present.isHeld()) {
            // The job may start as soon as it is released, so its settings come first.
            context.tickets().queue(present, ordered.with(Ticket.State.HELD));
            if (!context.slurm().releaseAsOwner(present)) {
                context.tickets().queue(present, ticket.with(Ticket.State.HELD));
                throw RequeueCheck.refusal(job, adminHold(present));
            }
        }
        context.tickets().queueReleased(present, ordered);
    }

    private SlurmJob present(Job job) throws IOException, OperatorException {
        return context.slurm()
                .job(job.slurmId())
                .filter(found -> found.owner().uid() == job.uid())
                .orElseThrow(() -> forgotten(job));
    }

    private static OperatorException forgotten(Job job) {
        return RequeueCheck.refusal(job, "is unknown to the controller; " + Adoptions.advice(job));
    }
}
