package org.fulcrum.runtime.node.requeue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmException;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resumes the stored jobs that Slurm has started on this node. Their proxies ask for that again and again. Thread-safe.
 */
final class Arrivals {
    private static final Logger LOG = LoggerFactory.getLogger(Arrivals.class);
    private static final int MAX_IN_FLIGHT = 4;

    /** A job that fails to resume keeps its allocation for this time, because the cause may pass. */
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long PART_POLL_NANOS = 500_000_000;

    private final Requeue.Context context;
    private final Set<String> arriving = ConcurrentHashMap.newKeySet();

    private final Map<String, String> loading = new ConcurrentHashMap<>();

    /** A further part must not resume while the leader of a handover takes it for stored. */
    private final List<Object> partLocks =
            Stream.generate(Object::new).limit(64).toList();

    private final Semaphore turns = new Semaphore(MAX_IN_FLIGHT, true);

    Arrivals(Requeue.Context context) {
        this.context = context;
    }

    /** Begins to resume a job, unless that is under way. Does not wait. */
    void note(String jobId, String slurmId) {
        if (arriving.add(jobId)) {
            Thread.ofPlatform().daemon().name("resume " + jobId).start(() -> {
                try {
                    if (jobId.equals(Job.wholeId(jobId))) {
                        resume(jobId, slurmId);
                    } else {
                        resumePart(jobId, slurmId);
                    }
                } catch (IOException | RuntimeException e) {
                    LOG.warn(
                            LogEvent.SLURM_FAILED,
                            "the resume of job {} has not ended, trying again: {}",
                            jobId,
                            Failures.describe(e));
                } finally {
                    LockSupport.parkNanos(RETRY_NANOS);
                    arriving.remove(jobId);
                }
            });
        }
    }

    boolean isArriving(String jobId) {
        return arriving.contains(jobId);
    }

    /** Returns the ids in Slurm of the jobs that are being resumed or wait for their turn, by their ids in Fulcrum. */
    Map<String, String> loading() {
        return Map.copyOf(loading);
    }

    private void resume(String jobId, String slurmId) throws IOException {
        long startNanos = System.nanoTime();
        while (true) {
            Optional<SlurmJob> job =
                    SlurmController.job(slurmId).filter(found -> isNewAllocation(found, context.self()));
            if (job.isEmpty()) {
                return;
            }
            Optional<Ticket> present = Ticket.of(job.get());
            if (present.filter(Ticket::isOfRestart).isPresent() && hasRestartedTooOften(jobId)) {
                giveUp(
                        job.get(),
                        jobId,
                        Obstacle.RESTART.blocker("it has restarted " + StoredJob.Checkpoint.MAX_RESTARTS
                                + " times from the same checkpoint"));
                return;
            }
            // With a closed ticket, an early end of the job would count as a further requeue.
            if (present.filter(found -> found.isOutdated(job.get())).isPresent() && Tickets.reopen(slurmId)) {
                continue;
            }
            Optional<Ticket> ticket = present.filter(Ticket::isOpen);
            long attemptNanos = System.nanoTime();
            Optional<Reason> failure = attempt(
                    jobId,
                    slurmId,
                    ticket.filter(found -> found.flags().contains(Ticket.Flag.FORCE))
                            .isPresent());
            if (failure.isEmpty()) {
                context.faults().reached(SlurmFaultPoint.SLURM_RESUMED);
                if (ticket.isPresent()) {
                    settle(job.get(), ticket.get(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - attemptNanos));
                }
                return;
            }

            if (isSettledElsewhere(failure.get())) {
                return;
            }
            if (isFinal(failure.get(), startNanos)) {
                giveUp(job.get(), jobId, failure.get());
                return;
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }

    private boolean hasRestartedTooOften(String jobId) throws IOException {
        try {
            return context.jobs().storeEntries(jobId).stream()
                    .filter(StoreEntry::isJob)
                    .flatMap(entry -> entry.label().stream())
                    .flatMap(label -> label.checkpoint().stream())
                    .anyMatch(checkpoint -> checkpoint.restarts() >= StoredJob.Checkpoint.MAX_RESTARTS);
        } catch (OperatorException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static boolean isSettledElsewhere(Reason failure) {
        return failure.code().equals("not-stored") || failure.code().equals("in-doubt");
    }

    private static boolean isFinal(Reason failure, long startNanos) {
        return Obstacle.CHANGED_FILE.causes(failure) || System.nanoTime() - startNanos > TIMEOUT_NANOS;
    }

    private Object lockOf(String slurmId) {
        return partLocks.get(Math.floorMod(slurmId.hashCode(), partLocks.size()));
    }

    /**
     * A further part resumes when the ticket is closed: after the first part, or after a handover that has failed. If
     * the part cannot resume, the whole job is stored again, and waits for a person.
     */
    private void resumePart(String partId, String slurmId) throws IOException {
        for (long startNanos = System.nanoTime(); ; LockSupport.parkNanos(PART_POLL_NANOS)) {
            Optional<Reason> failure;
            synchronized (lockOf(slurmId)) {
                Optional<SlurmJob> job =
                        SlurmController.job(slurmId).filter(found -> isNewAllocation(found, context.self()));
                if (job.isEmpty()) {
                    return;
                }
                Optional<Ticket> ticket = Ticket.of(job.get());
                if (ticket.filter(Ticket::isOpen).isPresent()) {
                    startNanos = System.nanoTime();
                    continue;
                }
                failure = attempt(
                        partId,
                        slurmId,
                        ticket.filter(found -> found.flags().contains(Ticket.Flag.FORCE))
                                .isPresent());
            }
            if (failure.isEmpty() || isSettledElsewhere(failure.get())) {
                return;
            }
            if (isFinal(failure.get(), startNanos)) {
                LOG.warn(
                        LogEvent.SLURM_FAILED,
                        "part {} cannot resume on this node, so its job is held in Slurm: {}",
                        partId,
                        failure.get().text());
                try {
                    MoveResult unusedResult = context.jobs()
                            .askLeader(new JobRequest.HandOver(Job.wholeId(partId), Job.STORAGE, "", MoveCause.ORDER));
                    return;
                } catch (OperatorException e) {
                    throw new IOException(e.getMessage(), e);
                }
            }
        }
    }

    /** Stores the further parts of a job that run on this node. The job's ticket must be open. */
    MoveResult storeParts(JobRequest.StoreParts request) throws OperatorException {
        Set<Reason> warnings = new CopyOnWriteArraySet<>();
        MoveResult result = new MoveResult.Moved(new MoveCost(context.self(), Job.STORAGE, 0, 0, 0));
        synchronized (lockOf(request.slurmId())) {
            for (Job part : context.jobs().runningJobs()) {
                if (part.slurmId().equals(request.slurmId()) && part.position() != 0) {
                    result = result.plus(context.moves()
                            .move(
                                    part,
                                    Job.STORAGE,
                                    new JobMoves.Options(false, false, MoveTiming.DEFAULT, request.cause()),
                                    warnings::add));
                }
            }
        }
        return result.withWarnings(List.copyOf(warnings));
    }

    /** Slurm refuses to change a job that has ended since its resume. Such a job needs no change. */
    private static void settle(SlurmJob job, Ticket ticket, long loadMillis) throws IOException {
        try {
            Tickets.settle(job, ticket, loadMillis);
        } catch (SlurmException failed) {
            if (SlurmController.job(job.id()).filter(SlurmJob::isAllocated).isPresent()) {
                throw failed;
            }
        }
    }

    /** The proxy of the allocation that a job has just left for storage asks for the job, too. */
    static boolean isNewAllocation(SlurmJob job, String node) {
        return job.isRunning()
                && job.isOn(node)
                && Ticket.of(job)
                        .filter(ticket -> ticket.isOpen() && job.restarts() <= ticket.restarts())
                        .isEmpty();
    }

    private Optional<Reason> attempt(String jobId, String slurmId, boolean acceptsChangedFiles) {
        loading.put(jobId, slurmId);
        turns.acquireUninterruptibly();
        try {
            MoveResult result = context.jobs().resumeHere(jobId, acceptsChangedFiles);
            return result instanceof MoveResult.Refused(List<Reason> reasons)
                    ? Optional.of(reasons.getFirst())
                    : Optional.of(Obstacle.TARGET.blocker(result.describe())).filter(_ -> !result.succeeded());
        } catch (OperatorException e) {
            return Optional.of(Reason.blocker(e.code(), Failures.describe(e)));
        } finally {
            turns.release();
            loading.remove(jobId);
        }
    }

    /** The job stays stored. It waits for a person if the cause lies in the job, and else for another node. */
    private void giveUp(SlurmJob job, String jobId, Reason cause) throws IOException {
        boolean needsPerson = Stream.of(Obstacle.CHANGED_FILE, Obstacle.STORAGE, Obstacle.RESTART)
                .anyMatch(kind -> kind.causes(cause));
        LOG.warn(
                LogEvent.SLURM_FAILED,
                "job {} cannot resume on this node, and {}: {}",
                jobId,
                needsPerson ? "is held in Slurm" : "waits for another node",
                cause.text());
        Ticket ticket = Ticket.of(job)
                .filter(Ticket::isOpen)
                .orElseGet(() -> Ticket.issue(job, jobId, Ticket.State.HELD, Set.of(), System.currentTimeMillis()))
                .following(job)
                .withSetLimit(0)
                .withRestarts(job.restarts())
                .without(Ticket.Flag.RESTART)
                .with(Ticket.State.HELD);
        SlurmController.change(job.id(), now -> List.of(TicketSettings.comment(now, ticket)));
        SlurmController.requeue(job, true);
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        Optional<SlurmJob> waiting = Optional.empty();
        while (waiting.isEmpty() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(RETRY_NANOS / 4);
            waiting = SlurmController.job(job.id()).filter(SlurmJob::isPending);
        }
        if (waiting.isPresent()) {
            if (!needsPerson) { // Slurm refuses to exclude the last node, and the job then stays held
                SlurmController.update(
                        waiting.get(),
                        "ExcNodeList=" + (job.demands().excludedNodes() + "," + job.nodeList()).replaceFirst("^,", ""));
            }
            Tickets.queue(waiting.get(), needsPerson ? ticket : ticket.with(Ticket.State.STORED));
        }
    }
}
