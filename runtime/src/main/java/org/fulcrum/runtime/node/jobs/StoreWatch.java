package org.fulcrum.runtime.node.jobs;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.core.residency.LeaseExpiry;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.rules.Finding;
import org.fulcrum.runtime.node.fence.Fencing;
import org.fulcrum.runtime.node.fence.ListedCheckpoint;
import org.fulcrum.runtime.node.membership.Visibility;
import org.fulcrum.runtime.security.Caller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that lists the checkpoint directory. Each node finishes its own interrupted work there. The node with the
 * first name also resumes the jobs that wait for room, restarts protected jobs, reports old jobs, and answers consoles.
 * Thread-safe.
 */
public final class StoreWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreWatch.class);
    private static final Duration QUICK = Duration.ofSeconds(2);
    private static final Duration SLOW = Duration.ofSeconds(60);

    /** A listing counts as current for this time. */
    private static final Duration FRESH = Duration.ofSeconds(10);

    /** Min time between two listings, as a multiple of the time of one listing. */
    private static final int SLEEP_PER_WORK = 20;

    private static final int MAX_IN_FLIGHT = 8;

    /** Time between two searches for old rolled-back files. */
    private static final Duration SWEEP = Duration.ofHours(1);

    /** A new protected job is stored for a moment. Its own node resumes it, unless that takes longer than this time. */
    private static final Duration OWN_RESUME = Duration.ofSeconds(30);

    private final StoredJobs jobs;

    private final Supplier<List<JobTargets.Candidate>> openNodes;
    private final Fencing fencing;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("stored jobs").unstarted(this::run);
    private final Map<String, Retry> retries = new ConcurrentHashMap<>();
    private final Set<String> resuming = ConcurrentHashMap.newKeySet();
    private final Set<String> reported = new HashSet<>();
    private final LeaseExpiry leases = new LeaseExpiry();
    private long sweptNanos = System.nanoTime() - SWEEP.toNanos();
    private volatile Listing latest = new Listing(Map.of(), System.nanoTime() - SLOW.toNanos());
    private volatile List<StoreEntry> forConsoles = List.of();
    private volatile boolean isWanted = true;
    private volatile boolean closed;
    private volatile String lastFailure = "";
    private long lastWorkNanos;

    /** The stored jobs by their ids, with the times at which they were stored. */
    private record Listing(Map<String, Long> millisByJob, long atNanos) {}

    private record Retry(long dueNanos, Duration pause) {}

    StoreWatch(StoredJobs jobs, Supplier<List<JobTargets.Candidate>> openNodes, Fencing fencing) {
        this.fencing = fencing;
        this.jobs = jobs;
        this.openNodes = openNodes;
    }

    void start() {
        if (jobs.store().isPresent()) {
            thread.start();
        }
    }

    /** Answers from the latest listing, and asks for a new one. */
    boolean isStored(String jobId) {
        isWanted = true;
        Listing listing = latest;
        return listing.millisByJob.containsKey(jobId) && System.nanoTime() - listing.atNanos < FRESH.toNanos();
    }

    /** Returns why this node cannot use the checkpoint directory. Waits at most 20 s. */
    public Optional<String> problem() {
        isWanted = true;
        return jobs.store()
                .flatMap(JobStore::writeProblem)
                .or(() -> Optional.of(lastFailure).filter(text -> !text.isEmpty()));
    }

    /** Asks for a new listing soon. */
    void checkSoon() {
        isWanted = true;
    }

    /** Returns the stored jobs of the latest listing, if this node is the first one. Does not wait. */
    List<JobRow> rows(Visibility view) {
        return jobs.rowsOf(forConsoles, view);
    }

    /** Returns the number of stored jobs, at most 60 s ago. */
    public int count() {
        return latest.millisByJob.size();
    }

    /** Returns for how long the oldest job has been stored; 0 without jobs. */
    public double oldestSeconds() {
        long now = System.currentTimeMillis();
        return (now - latest.millisByJob.values().stream().min(Long::compare).orElse(now)) / 1e3;
    }

    private void run() {
        while (!closed) {
            long startNanos = System.nanoTime();
            try {
                boolean isFirst = jobs.site().isFirstStoringNode();
                if (isFirst || isWanted || !lastFailure.isEmpty() || startNanos - latest.atNanos >= SLOW.toNanos()) {
                    isWanted = false;
                    check(isFirst);
                }
                lastFailure = "";
            } catch (OperatorException | IOException | RuntimeException e) {
                report(Failures.describe(e));
            }
            LockSupport.parkNanos(pauseAfter(startNanos));
        }
    }

    /**
     * Only two slow listings in a row slow this thread down. An outage of the storage must not delay the restarts after
     * it.
     */
    private long pauseAfter(long startNanos) {
        long workNanos = System.nanoTime() - startNanos;
        long usualNanos = Math.min(workNanos, lastWorkNanos);
        lastWorkNanos = lastFailure.isEmpty() ? workNanos : 0;
        long pauseNanos = Math.clamp(SLEEP_PER_WORK * usualNanos, QUICK.toNanos(), SLOW.toNanos());
        return Math.min(
                pauseNanos,
                leases.timeToNextEnd(startNanos)
                        .map(time -> time.toNanos() - workNanos)
                        .orElse(pauseNanos));
    }

    private void report(String failure) {
        if (!failure.equals(lastFailure)) {
            LOG.warn(LogEvent.FILE_ERROR, "checking the stored jobs failed, trying again: {}", failure);
        }
        lastFailure = failure;
    }

    private void check(boolean isFirst) throws OperatorException, IOException {
        List<StoreEntry> entries = jobs.entries("");
        jobs.moves().checkpoints().settle(entries);
        if (isFirst && expireLeases(entries)) {
            entries = jobs.entries("");
        }
        List<StoreEntry> stored = entries.stream()
                .filter(StoreEntry::isJob)
                .sorted(Comparator.comparingLong(StoredJobs::storedMillis))
                .toList();
        latest = new Listing(
                stored.stream().collect(Collectors.toMap(StoreEntry::jobId, StoredJobs::storedMillis, Math::min)),
                System.nanoTime());
        forConsoles = isFirst ? stored : List.of();
        retries.keySet().retainAll(latest.millisByJob.keySet());
        reported.retainAll(latest.millisByJob.keySet());
        if (isFirst) {
            stored.stream()
                    .filter(StoredJobs::isOverdue)
                    .filter(entry -> reported.add(entry.jobId()))
                    .forEach(entry -> LOG.warn(
                            LogEvent.JOB_STORED_LONG,
                            "job {} of user {} has been stored for more than 30 days; resume it, or end it with `fulcrum kill`",
                            entry.jobId(),
                            entry.user().uid()));
            stored.stream().filter(this::isDue).forEach(this::startResume);
            jobs.slurm().tend(StoredJobs.slurmJobs(stored));
            if (System.nanoTime() - sweptNanos >= SWEEP.toNanos()) {
                sweptNanos = System.nanoTime();
                jobs.moves().checkpoints().removeRolledBackFiles();
            }
        }
        jobs.moves().storage().tidy(entries).stream().findFirst().ifPresent(this::report);
    }

    /** Returns whether a protected job has become a stored one. */
    private boolean expireLeases(List<StoreEntry> entries) {
        leases.retain(entries.stream().map(StoreEntry::name).collect(Collectors.toSet()));
        List<ListedCheckpoint> checkpoints =
                entries.stream().flatMap(entry -> checkpointIn(entry).stream()).toList();
        Set<String> undecided = fencing.tend(checkpoints, () -> LockSupport.unpark(thread));
        boolean hasExpired = false;
        for (ListedCheckpoint checkpoint : checkpoints) {
            StoreEntry entry = checkpoint.entry();
            try {
                if (checkpoint.hasEnded()
                        && !undecided.contains(checkpoint.label().node())
                        && jobs.moves().checkpoints().expire(entry)) {
                    hasExpired = true;
                    LOG.warn(
                            LogEvent.JOB_LEASE_ENDED,
                            "the lease of job {} on {} has ended, restarting the job from its checkpoint",
                            entry.jobId(),
                            checkpoint.lease().node());
                }
            } catch (IOException | RuntimeException e) {
                report("job " + entry.jobId() + ": "
                        + Failures.describe(e)); // one user's directory must not stop the others
            }
        }
        return hasExpired;
    }

    private Optional<ListedCheckpoint> checkpointIn(StoreEntry entry) {
        return entry.label()
                .filter(label -> !label.checkpoint().isEmpty())
                .flatMap(label -> entry.lease().map(lease -> {
                    Duration timeout =
                            Duration.ofMillis(label.checkpoint().getFirst().leaseMillis());
                    long now = System.nanoTime();
                    boolean hasEnded = leases.hasEnded(entry.name(), lease, timeout, now);
                    return new ListedCheckpoint(
                            entry, label, lease, hasEnded, leases.isOverdue(entry.name(), timeout, now));
                }));
    }

    private static boolean isStarting(StoredJob label) {
        return label.job().isProtected()
                && label.job().epoch() == 1
                && System.currentTimeMillis() - label.storedMillis() < OWN_RESUME.toMillis();
    }

    private boolean isDue(StoreEntry entry) {
        Retry retry = retries.get(entry.jobId());
        return entry.label()
                        .filter(label ->
                                label.resumesAutomatically() && !label.job().isOfSlurm() && !isStarting(label))
                        .isPresent()
                && entry.lease()
                        .filter(lease -> lease.stage() != ImageLease.Stage.RESUMED
                                && !jobs.site().storingNodes().contains(lease.node()))
                        .isPresent()
                && (retry == null || System.nanoTime() - retry.dueNanos >= 0);
    }

    /** Asks only nodes that have reported enough memory, because a full cluster may have many waiting jobs. */
    private void startResume(StoreEntry entry) {
        long bytes = entry.label().orElseThrow().memoryBytes();
        Set<String> roomy = openNodes.get().stream()
                .filter(node -> !node.isSilent() && node.reading().memoryAvailableBytes() > bytes)
                .map(JobTargets.Candidate::name)
                .collect(Collectors.toSet());
        if (!roomy.isEmpty() && !closed && resuming.size() < MAX_IN_FLIGHT && resuming.add(entry.jobId())) {
            Thread.ofPlatform().daemon().name("resume " + entry.jobId()).start(() -> resume(entry, roomy));
        }
    }

    private void resume(StoreEntry entry, Set<String> nodes) {
        String id = entry.jobId();
        boolean passes = false;
        try {
            MoveResult result = jobs.resumeOnBest(
                    entry,
                    new JobRequest.Resume(id, JobMover.BEST, false, false),
                    Caller.runtimeOf(jobs.self()),
                    nodes::contains);
            passes = result instanceof MoveResult.Refused(List<Reason> reasons)
                    && reasons.stream()
                            .allMatch(reason -> JobMover.isPassing(reason) || Finding.NO_MEMORY.causes(reason));
            if (result.succeeded()) {
                LockSupport.unpark(thread);
                return;
            }
        } catch (OperatorException | RuntimeException e) {
            LOG.debug("job {} stays stored", id, e);
        } finally {
            resuming.remove(id);
        }
        Retry last = retries.get(id);
        Duration pause = last == null || passes ? QUICK : Collections.min(List.of(last.pause.multipliedBy(2), SLOW));
        retries.put(id, new Retry(System.nanoTime() + pause.toNanos(), pause));
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
