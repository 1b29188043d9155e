package org.fulcrum.runtime.node.requeue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.Recent;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The stored jobs that wait in Slurm's queue. Any node can answer for them. Thread-safe. */
public final class StoredSlurmJobs {
    private static final Logger LOG = LoggerFactory.getLogger(StoredSlurmJobs.class);

    /** A listing waits this long for the controller. */
    private static final long ANSWER_MILLIS = 1_500;

    /** The order to resume a job waits this long for Slurm. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long RESUME_NANOS = RequeueRules.RESUME_TIMEOUT.toNanos();
    private static final long POLL_NANOS = 500_000_000;
    private static final int MAX_TENDED = 8;

    /** The steps that the first node of the site takes for a stored job. */
    enum Care {
        NONE,
        /** The job's old node has not finished the handover. */
        QUEUE,
        /** Slurm has requeued a protected job. */
        REOPEN,
        /** Somebody has cancelled the job in Slurm, or a job that has died has reached its time limit. */
        END
    }

    private final LocalJobs jobs;
    private final Set<String> tended = ConcurrentHashMap.newKeySet();
    private final Recent<List<SlurmJob>> withTickets = new Recent<>(() -> SlurmController.jobs("--states=all").stream()
            .filter(job -> Ticket.of(job).isPresent())
            .toList());
    private CompletableFuture<List<SlurmJob>> question = CompletableFuture.completedFuture(List.of());

    StoredSlurmJobs(LocalJobs jobs) {
        this.jobs = jobs;
    }

    /** Returns the jobs of Slurm that have a ticket. Empty if the controller does not answer in time. */
    private Optional<List<SlurmJob>> known() {
        CompletableFuture<List<SlurmJob>> pending;
        synchronized (this) {
            if (question.isDone()) {
                question = CompletableFuture.supplyAsync(
                        this::ask,
                        task -> Thread.ofPlatform().daemon().name("slurm queue").start(task));
            }
            pending = question;
        }
        return pending.handle((found, _) -> Optional.ofNullable(found))
                .completeOnTimeout(Optional.empty(), ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    private List<SlurmJob> ask() {
        try {
            return withTickets.get(Duration.ofSeconds(2));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<SlurmJob> find(List<SlurmJob> all, Job job) {
        return all.stream()
                .filter(found -> found.id().equals(job.slurmId())
                        && Ticket.of(found)
                                .filter(ticket -> ticket.job().equals(Job.wholeId(job.id())))
                                .isPresent())
                .findFirst();
    }

    /** Returns a function that describes what a stored job waits for. Asks the controller at most once. */
    public Function<Job, String> descriptions() {
        Optional<List<SlurmJob>> all = known();
        return job -> all.map(found -> describe(find(found, job)))
                .orElse("it waits for Slurm, whose controller does not answer");
    }

    static String describe(Optional<SlurmJob> found) {
        if (found.isEmpty() || found.get().isOver()) {
            return "Slurm no longer has this job, so it cannot resume; `fulcrum kill` removes it";
        }
        SlurmJob job = found.get();
        if (job.isAllocated()) {
            return "Slurm has started it on " + job.nodeList();
        }
        return isHeld(job)
                ? "it is held in Slurm; see `fulcrum resume`"
                : "it waits in Slurm's queue: " + job.waitsFor();
    }

    private static boolean isHeld(SlurmJob job) {
        return job.isPending() && job.reason().toLowerCase(Locale.ROOT).contains("held");
    }

    /** Returns one line per job that is between two allocations and waits for Slurm, if a reader may see its user. */
    public List<String> waits(IntPredicate isVisible) {
        return known().orElse(List.of()).stream()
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
        if (job.state().equals("CANCELLED") || hasDied && job.state().matches("TIMEOUT|DEADLINE")) {
            return Care.END;
        }
        if (!job.isPending() || !job.reservation().isEmpty()) {
            return Care.NONE;
        }
        return hasDied && !isHeld(job)
                ? Care.REOPEN
                : state.equals(Optional.of(Ticket.State.STORED)) ? Care.QUEUE : Care.NONE;
    }

    /** Looks after some stored jobs, on other threads. One node of the site calls this regularly. */
    public void tend(List<Job> stored) {
        List<SlurmJob> all = stored.isEmpty() ? List.of() : known().orElse(List.of());
        for (Job job : stored) {
            if (find(all, job).filter(found -> careFor(found) != Care.NONE).isPresent()
                    && tended.size() < MAX_TENDED
                    && tended.add(job.id())) {
                Thread.ofPlatform().daemon().name("tend " + job.id()).start(() -> {
                    try {
                        tend(job);
                    } catch (IOException | OperatorException e) {
                        LOG.debug("job {} stays as it is", job.id(), e);
                    } finally {
                        tended.remove(job.id());
                    }
                });
            }
        }
    }

    /** Asks again, because the list may be seconds old. */
    private void tend(Job job) throws IOException, OperatorException {
        Optional<SlurmJob> found =
                find(SlurmController.job(job.slurmId()).stream().toList(), job);
        switch (found.map(StoredSlurmJobs::careFor).orElse(Care.NONE)) {
            case END -> jobs.endStored(job.id());
            case QUEUE ->
                Tickets.queue(found.orElseThrow(), found.flatMap(Ticket::of).orElseThrow());
            case REOPEN -> {
                if (Tickets.reopen(job.slurmId())) {
                    tend(job);
                }
            }
            case NONE -> {}
        }
    }

    /** Cancels a job in Slurm that has ended in storage. */
    public void cancel(Job job) {
        try {
            if (find(SlurmController.job(job.slurmId()).stream().toList(), job).isPresent()) {
                SlurmController.cancel(job.slurmId());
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
    public MoveResult resume(Job job, long bytes, boolean acceptsChangedFiles) throws OperatorException {
        long startNanos = System.nanoTime();
        try {
            boolean unusedReopened = Tickets.reopen(present(job).id());
            SlurmJob present = present(job);
            Ticket ticket =
                    Ticket.of(present).orElseThrow(() -> RequeueCheck.refusal(job, "has lost its AdminComment"));
            if (present.isPending()
                    && (ticket.state() == Ticket.State.HELD
                            || isHeld(present) && ticket.isProtected()
                            || acceptsChangedFiles)) {
                Tickets.queue(
                        present,
                        (acceptsChangedFiles ? ticket.with(Ticket.Flag.FORCE) : ticket)
                                .without(Ticket.Flag.RESTART)
                                .with(Ticket.State.STORED));
            }
            while (true) {
                LockSupport.parkNanos(POLL_NANOS);
                present = present(job);
                long passedNanos = System.nanoTime() - startNanos;
                if (Ticket.of(present).filter(Ticket::isOpen).isEmpty()
                        && jobs.storeEntries(job.id()).stream().noneMatch(StoreEntry::isJob)) {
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

    private static SlurmJob present(Job job) throws IOException, OperatorException {
        return SlurmController.job(job.slurmId())
                .filter(found -> found.owner().uid() == job.uid())
                .orElseThrow(() ->
                        RequeueCheck.refusal(job, "is unknown to the controller, and needs an allocation to resume"));
    }
}
