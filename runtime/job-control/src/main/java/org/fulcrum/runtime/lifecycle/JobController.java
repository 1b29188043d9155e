package org.fulcrum.runtime.lifecycle;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.work.NodeClock;
import org.fulcrum.runtime.work.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only writer of the statuses of a node's jobs. It receives events, asks the rules, and starts the steps that are
 * due. It never waits for I/O, so a caller may hold its own lock or have a frozen job. Thread-safe.
 */
public final class JobController implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JobController.class);

    private final NodeClock clock;
    private final Workers workers;
    private final Map<String, JobStatus> statuses = new LinkedHashMap<>();
    private final Map<JobOperation, OperationQueue> queues = new EnumMap<>(JobOperation.class);
    private SharedFacts facts = SharedFacts.NONE;
    private long wakeUpMillis = OpenOperation.NOT_DUE;
    private long copyChanges;
    private boolean isClosed;

    /** Creates a controller without jobs and rules. */
    public JobController(NodeClock clock, Workers workers) {
        this.clock = clock;
        this.workers = workers;
        Stream.of(JobOperation.values()).forEach(operation -> queues.put(operation, new OperationQueue(operation)));
    }

    /** Lets a rule start operations from now on. The step gets the status that has made it due. */
    public synchronized void addRule(StartRule rule, Function<JobStatus, StepResult> step) {
        queueOf(rule.operation()).setAutomatic(Optional.of(new OperationQueue.Automatic(rule, step)));
        statuses.values().forEach(this::plan);
    }

    /** Lets no rule start further operations of a kind. */
    public synchronized void removeRule(JobOperation operation) {
        queueOf(operation).setAutomatic(Optional.empty());
        statuses.values().forEach(this::plan);
    }

    /** Returns the status of a job. The status of an unknown job is empty. */
    public synchronized JobStatus status(String id) {
        return Objects.requireNonNullElseGet(statuses.get(id), () -> JobStatus.unknown(id));
    }

    /** Returns the statuses of all jobs at one moment. */
    public synchronized List<JobStatus> snapshot() {
        return List.copyOf(statuses.values());
    }

    /** Records that a job has its home on this node. */
    public synchronized void noteRunning(Job job) {
        JobStatus status = status(job.id());
        store(status.withRunning(Optional.of(status.runningAs(job)
                .map(known -> known.withJob(job))
                .orElseGet(() -> new RunningJob(job, clock.millis(), Optional.empty(), Optional.empty(), Set.of())))));
    }

    /** Records that a job has left or ended, unless it has returned in a later epoch. */
    public synchronized void noteGone(Job job) {
        JobStatus status = status(job.id());
        if (status.epoch() <= job.epoch()) {
            store(status.withRunning(Optional.empty()));
        }
    }

    /** Records the copy of a job that a move of the engine has on this node, or the end of that move. */
    public synchronized void setCopy(String id, Optional<Job> copy) {
        copyChanges++;
        store(status(id).withCopy(copy));
    }

    /** Returns a number that grows whenever a move of the engine begins or ends. */
    public synchronized long copyChanges() {
        return copyChanges;
    }

    /** Changes the facts about a running job. Returns false if the job no longer runs here in this epoch. */
    public synchronized boolean observe(Job job, UnaryOperator<RunningJob> change) {
        JobStatus status = status(job.id());
        Optional<RunningJob> next = status.runningAs(job).map(change);
        if (next.isPresent() && !next.equals(status.running())) {
            store(status.withRunning(next));
        }
        return next.isPresent();
    }

    /** Changes the facts that concern all jobs. */
    public synchronized void observe(UnaryOperator<SharedFacts> change) {
        SharedFacts before = facts;
        facts = change.apply(before);
        if (!facts.equals(before)) {
            statuses.values().forEach(this::plan);
        }
    }

    /** Replaces the images of all jobs by those of a listing. */
    public synchronized void listed(Optional<SharedFacts.Listing> listing, Map<String, StoreEntry> imagesByJob) {
        facts = facts.withListing(listing);
        for (JobStatus status : snapshot()) {
            if (status.image().isPresent() && !imagesByJob.containsKey(status.id())) {
                store(status.withImage(Optional.empty()));
            }
        }
        imagesByJob.forEach((id, image) -> store(status(id).withImage(Optional.of(image))));
    }

    /** Records the result of work that a person has ordered, as if the rule had started it. */
    public synchronized void attempted(Job job, JobOperation operation, StepResult result) {
        store(status(job.id()).withResult(operation, job.epoch(), result, clock.millis()));
    }

    /** Forgets the last attempt of an operation, and so ends the pause before the next one. */
    public synchronized void retry(String id, JobOperation operation) {
        store(status(id).withAttempt(operation, Optional.empty()));
    }

    /**
     * Begins an operation that the controller carries out. Returns false if the job has one of this kind, or if the
     * daemon stops.
     */
    public synchronized boolean submit(String id, JobOperation operation, JobSteps steps) {
        JobStatus status = status(id);
        boolean begins = !isClosed && !status.has(operation);
        if (begins) {
            store(status.withOpen(operation, Optional.of(newOperation(status, Optional.of(steps)))));
        }
        return begins;
    }

    /** Ends the delay before the next step of an operation. If a step is running, another one follows at once. */
    public synchronized void wake(String id, JobOperation operation) {
        JobStatus status = status(id);
        store(status.withOpen(operation, status.open(operation).map(open -> open.dueBy(clock.millis()))));
    }

    /**
     * Begins an operation that the caller carries out, and must then {@link #release}. Returns false if the job has one
     * of this kind, or if its status does not meet the condition.
     */
    public synchronized boolean claim(String id, JobOperation operation, Predicate<JobStatus> condition) {
        JobStatus status = status(id);
        boolean begins = !status.has(operation) && condition.test(status);
        if (begins) {
            store(status.withOpen(
                    operation,
                    Optional.of(newOperation(status, Optional.empty()).running())));
        }
        return begins;
    }

    /** Claims {@link JobOperation#ORDER} for a job that still runs here in this epoch. */
    public boolean claimOrder(Job job) {
        return claim(
                job.id(), JobOperation.ORDER, status -> status.runningAs(job).isPresent());
    }

    /** Ends a claimed operation. */
    public void release(String id, JobOperation operation) {
        stepEnded(id, operation, StepResult.DONE);
    }

    /** Blocks the caller until the present step of an operation has ended, if one is running. */
    public void awaitStep(String id, JobOperation operation) {
        status(id).open(operation).flatMap(OpenOperation::stepEnd).ifPresent(CompletableFuture::join);
    }

    private OpenOperation newOperation(JobStatus status, Optional<JobSteps> steps) {
        long now = clock.millis();
        return new OpenOperation(steps, status.epoch(), now, now, Optional.empty());
    }

    private OperationQueue queueOf(JobOperation operation) {
        return Objects.requireNonNull(queues.get(operation));
    }

    private void store(JobStatus status) {
        if (status.isUnknown()) {
            statuses.remove(status.id());
        } else {
            statuses.put(status.id(), status);
        }
        plan(status);
    }

    private void plan(JobStatus status) {
        for (OperationQueue queue : queues.values()) {
            wakeUpAt(queue.update(status, facts));
        }
    }

    private void wakeUpAt(long dueMillis) {
        if (dueMillis < wakeUpMillis && !isClosed) {
            long now = clock.millis();
            // A timer cannot be cancelled. Timers in the far future would pile up.
            long at = Math.clamp(dueMillis, now, now + 60_000);
            if (at < wakeUpMillis) {
                wakeUpMillis = at;
                workers.schedule(
                        Duration.ofMillis(at - now), () -> takeDueSteps(at).forEach(this::start));
            }
        }
    }

    private record DueStep(String id, JobOperation operation, JobSteps steps) {}

    private synchronized List<DueStep> takeDueSteps(long timerMillis) {
        List<DueStep> due = new ArrayList<>();
        if (timerMillis != wakeUpMillis || isClosed) {
            return due;
        }
        wakeUpMillis = OpenOperation.NOT_DUE;
        long now = clock.millis();
        for (OperationQueue queue : queues.values()) {
            for (String id : queue.takeDue(facts, now)) {
                JobStatus status = status(id);
                OpenOperation open = status.open(queue.operation())
                        .orElseGet(() -> newOperation(status, Optional.of(queue.stepsFor(status))));
                store(status.withOpen(queue.operation(), Optional.of(open.running())));
                due.add(new DueStep(id, queue.operation(), open.steps().orElseThrow()));
            }
            wakeUpAt(queue.nextMillis(now));
        }
        return due;
    }

    private void start(DueStep step) {
        try {
            workers.start(
                    step.operation.name().toLowerCase(Locale.ROOT) + " " + step.id,
                    () -> stepEnded(step.id, step.operation, carryOut(step)));
        } catch (OutOfMemoryError noThread) {
            workers.schedule(Duration.ofSeconds(1), () -> start(step));
        }
    }

    private static StepResult carryOut(DueStep step) {
        try {
            return step.steps.next();
        } catch (RuntimeException | Error e) {
            LOG.error(LogEvent.INTERNAL_ERROR, "a step of job {} has failed: {}", step.id, step.operation, e);
            return new StepResult.Failed(Failures.describe(e), false);
        }
    }

    private void stepEnded(String id, JobOperation operation, StepResult result) {
        OpenOperation open;
        synchronized (this) {
            JobStatus status = status(id);
            long now = clock.millis();
            open = status.open(operation).orElseThrow();
            if (queueOf(operation).release(id, result, now)) {
                wakeUpAt(now);
            }
            store(
                    result instanceof StepResult.Again again
                            ? status.withOpen(
                                    operation,
                                    Optional.of(open.waiting()
                                            .dueBy(now + again.delay().toMillis())))
                            : status.withOpen(operation, Optional.empty())
                                    .withResult(operation, open.epoch(), result, now));
        }
        open.stepEnd().orElseThrow().complete(true);
        if (!(result instanceof StepResult.Again)) {
            open.steps().ifPresent(JobSteps::ended);
        }
    }

    /** Starts no further step. The next daemon rebuilds the statuses from the node's records. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        snapshot().stream()
                .flatMap(status -> status.operations().values().stream())
                .flatMap(open -> open.steps().stream())
                .forEach(JobSteps::abandoned);
    }
}
