package org.fulcrum.runtime.jobmanager;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.runtime.core.residency.LeaseExpiry;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.jobmanager.fence.Fencing;
import org.fulcrum.runtime.jobmanager.fence.ListedCheckpoint;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.Observations;
import org.fulcrum.runtime.lifecycle.SharedFacts;
import org.fulcrum.runtime.lifecycle.StepResult;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.lifecycle.ports.SiteNodes;
import org.fulcrum.runtime.lifecycle.rules.RestartRule;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.move.rules.Finding;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.slurm.requeue.StoredSlurmJobs;
import org.fulcrum.runtime.work.NodeClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the checkpoint directory. Each node finishes its own interrupted work there. The node with the first name also
 * ends leases, reports the images to its controller, carries out the steps of {@link RestartRule}, and answers
 * consoles. Thread-safe.
 */
public final class StoreWatch {
    private static final Logger LOG = LoggerFactory.getLogger(StoreWatch.class);
    private static final Duration QUICK = Duration.ofSeconds(2);
    private static final Duration SLOW = Duration.ofSeconds(60);

    /** All nodes without work in the directory together read at most one entry in this time. */
    private static final Duration IDLE_TIME_PER_ENTRY = Duration.ofMillis(1);

    /** A listing counts as current for this time. */
    private static final Duration FRESH = Duration.ofSeconds(10);

    /** Min time between two listings, as a multiple of the time of one listing. */
    private static final int SLEEP_PER_WORK = 20;

    /** Time between two searches for old rolled-back files. */
    private static final Duration SWEEP = Duration.ofHours(1);

    private final JobPorts ports;
    private final NodeClock clock;
    private final ImageSteps images;
    private final StoredSlurmJobs slurm;

    private final Fence fencing;
    private final Set<String> reported = new HashSet<>();
    private final LeaseExpiry leases = new LeaseExpiry();
    private long sweptNanos;
    private volatile Listing latest;
    private volatile List<StoreEntry> forConsoles = List.of();
    private volatile List<DueRestart> restarts = List.of();
    private volatile boolean isWanted = true;
    private volatile String lastFailure = "";
    private long lastWorkNanos;
    private long listedCopyChanges;
    private long idlePauseNanos;

    private record DueRestart(int uid, HomeJobs.Restart restart) {}

    /** The stored jobs by their ids, with the times at which they were stored. */
    private record Listing(Map<String, Long> millisByJob, long atNanos) {}

    /** Switches off the nodes whose leases have ended. */
    interface Fence {
        /** Works like {@link Fencing#tend}. */
        Set<String> tend(List<ListedCheckpoint> checkpoints, Runnable onEnd);
    }

    StoreWatch(ImageSteps images, StoredSlurmJobs slurm, Fence fencing) {
        this.images = images;
        this.slurm = slurm;
        this.fencing = fencing;
        ports = images.ports();
        clock = ports.clock();
        sweptNanos = clock.nanos() - SWEEP.toNanos();
        latest = new Listing(Map.of(), clock.nanos() - SLOW.toNanos());
    }

    void start() {
        if (ports.store().isPresent()) {
            ports.controller().addRule(new RestartRule(), this::restart);
            ports.observations().start(Observations.Kind.STORE, this::observe);
        }
    }

    /** Answers from the latest listing, and asks for a new one. */
    boolean isStored(String jobId) {
        isWanted = true;
        Listing listing = latest;
        return listing.millisByJob.containsKey(jobId) && clock.nanos() - listing.atNanos < FRESH.toNanos();
    }

    /** Returns why the latest listing has failed, and asks for a new one. */
    Optional<String> failure() {
        isWanted = true;
        return Optional.of(lastFailure).filter(text -> !text.isEmpty());
    }

    /** Asks for a new listing soon. */
    void checkSoon() {
        isWanted = true;
    }

    /** Returns the stored jobs of the latest listing, if this node is the first one. Does not wait. */
    List<StoreEntry> forConsoles() {
        return forConsoles.stream().filter(entry -> !entry.isCancelled()).toList();
    }

    /** Returns the protected jobs of absent nodes that a reader may see, if this node is the first one. */
    List<HomeJobs.Restart> restartsFor(Visibility view) {
        return restarts.stream()
                .filter(due -> view.seesProgramsOf(due.uid))
                .map(DueRestart::restart)
                .toList();
    }

    /** Returns the number of stored jobs in the latest listing. */
    public int count() {
        return latest.millisByJob.size();
    }

    /** Returns for how long the oldest job has been stored; 0 without jobs. */
    public double oldestSeconds() {
        long now = clock.epochMillis();
        return (now - latest.millisByJob.values().stream().min(Long::compare).orElse(now)) / 1e3;
    }

    private Optional<Duration> observe() {
        long startNanos = clock.nanos();
        try {
            boolean isFirst = ports.site().isFirstStoringNode();
            boolean hasImages = !forConsoles.isEmpty();
            if (isFirst || hasImages || isWanted || !lastFailure.isEmpty() || isOutdated(startNanos - latest.atNanos)) {
                isWanted = false;
                check(isFirst);
            }
            lastFailure = "";
        } catch (OperatorException | IOException | RuntimeException e) {
            ports.controller().observe(facts -> facts.withListing(Optional.empty()));
            report(Failures.describe(e));
        }
        return Optional.of(Duration.ofMillis(Math.max(0, Math.ceilDiv(pauseAfter(startNanos), 1_000_000))));
    }

    /** A move may have left work in the directory. Without such work, only the metrics need a listing. */
    private boolean isOutdated(long ageNanos) {
        return ageNanos >= SLOW.toNanos()
                && (ageNanos >= idlePauseNanos || ports.controller().copyChanges() != listedCopyChanges);
    }

    private boolean mayNeedThisNode(StoreEntry entry) {
        return entry.lease()
                        .filter(lease -> lease.node().equals(ports.self()) && !lease.expires())
                        .isPresent()
                || entry.isUnconfirmed()
                        && entry.label()
                                .filter(label -> label.node().equals(ports.self()))
                                .isPresent();
    }

    /**
     * Only two slow listings in a row lengthen the pause. An outage of the storage must not delay the restarts after
     * it.
     */
    private long pauseAfter(long startNanos) {
        long workNanos = clock.nanos() - startNanos;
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
        long startNanos = clock.nanos();
        listedCopyChanges = ports.controller().copyChanges();
        List<StoreEntry> entries = images.entries("");
        idlePauseNanos = entries.isEmpty() || entries.stream().anyMatch(this::mayNeedThisNode)
                ? 0
                : IDLE_TIME_PER_ENTRY.toNanos()
                        * entries.size()
                        * ports.site().storingNodes().size();
        ports.moves().checkpoints().settle(entries);
        if (isFirst && expireLeases(entries, startNanos)) {
            entries = images.entries("");
        }
        List<StoreEntry> stored = entries.stream()
                .filter(StoreEntry::isJob)
                .sorted(Comparator.comparingLong(StoredJobs::storedMillis))
                .toList();
        latest = new Listing(
                stored.stream()
                        .filter(entry -> !entry.isCancelled())
                        .collect(Collectors.toMap(StoreEntry::jobId, StoredJobs::storedMillis, Math::min)),
                clock.nanos());
        forConsoles = isFirst ? stored : List.of();
        restarts = isFirst ? restartsIn(entries) : List.of();
        reportImages(startNanos / 1_000_000);
        reported.retainAll(latest.millisByJob.keySet());
        if (isFirst) {
            stored.stream()
                    .filter(entry -> StoredJobs.isOverdue(entry, clock.epochMillis()))
                    .filter(entry -> reported.add(entry.jobId()))
                    .forEach(entry -> LOG.warn(
                            LogEvent.JOB_STORED_LONG,
                            "job {} of user {} has been stored for more than 30 days; resume it, or end it with `fulcrum kill`",
                            entry.jobId(),
                            entry.user().uid()));
            slurm.observe(stored);
            if (clock.nanos() - sweptNanos >= SWEEP.toNanos()) {
                sweptNanos = clock.nanos();
                ports.moves().checkpoints().removeRolledBackFiles();
            }
        }
        ports.moves().storage().tidy(entries).stream().findFirst().ifPresent(this::report);
    }

    /** Returns whether a protected job has become a stored one. */
    private boolean expireLeases(List<StoreEntry> entries, long startNanos) {
        leases.retain(entries.stream().map(StoreEntry::name).collect(Collectors.toSet()));
        List<ListedCheckpoint> checkpoints = entries.stream()
                .flatMap(entry -> checkpointIn(entry, startNanos).stream())
                .toList();
        Set<String> undecided = fencing.tend(
                checkpoints.stream().flatMap(ListedCheckpoint::ofAllParts).toList(),
                () -> ports.observations().request(Observations.Kind.STORE));
        boolean hasExpired = false;
        for (ListedCheckpoint checkpoint : checkpoints) {
            StoreEntry entry = checkpoint.entry();
            try {
                if (checkpoint.hasEnded()
                        && checkpoint
                                .ofAllParts()
                                .noneMatch(
                                        part -> undecided.contains(part.label().node()))
                        && ports.moves().checkpoints().expire(entry)) {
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

    private List<DueRestart> restartsIn(List<StoreEntry> entries) {
        Set<String> present = Set.copyOf(ports.site().storingNodes());
        Instant now = Instant.ofEpochMilli(clock.epochMillis());
        return entries.stream()
                .filter(entry -> entry.isCheckpoint()
                        && entry.lease()
                                .filter(lease -> lease.expires() && !present.contains(lease.node()))
                                .isPresent())
                .map(entry -> new DueRestart(
                        entry.user().uid(),
                        new HomeJobs.Restart(
                                entry.jobId(),
                                Instant.ofEpochMilli(StoredJobs.storedMillis(entry)),
                                now.plus(leases.timeToEnd(entry.name(), clock.nanos())))))
                .toList();
    }

    private Optional<ListedCheckpoint> checkpointIn(StoreEntry entry, long startNanos) {
        return entry.label()
                .filter(label -> !label.checkpoint().isEmpty())
                .flatMap(label -> entry.lease().map(lease -> {
                    Duration timeout =
                            Duration.ofMillis(label.checkpoint().getFirst().leaseMillis());
                    boolean hasEnded = leases.hasEnded(entry.name(), lease, timeout, startNanos, clock.nanos());
                    return new ListedCheckpoint(
                            entry, label, lease, hasEnded, leases.isOverdue(entry.name(), timeout, startNanos));
                }));
    }

    private void reportImages(long startMillis) {
        Map<String, StoreEntry> byJob = new LinkedHashMap<>();
        // Anybody can make a directory with the id of a job, but not its label.
        forConsoles.stream()
                .filter(entry -> entry.label().isPresent())
                .forEach(entry -> byJob.merge(entry.jobId(), entry, BinaryOperator.maxBy(StoreEntry.BY_EPOCH)));
        ports.controller()
                .listed(
                        byJob.isEmpty()
                                ? Optional.empty()
                                : Optional.of(new SharedFacts.Listing(
                                        startMillis,
                                        clock.epochMillis(),
                                        Set.copyOf(ports.site().storingNodes()),
                                        answeringNodes()
                                                .mapToLong(
                                                        node -> node.reading().memoryAvailableBytes())
                                                .max()
                                                .orElse(0))),
                        byJob);
    }

    private Stream<SiteNodes.Candidate> answeringNodes() {
        return ports.site().openNodes().stream().filter(node -> !node.isSilent());
    }

    /** Asks only nodes that have reported enough memory, because a full cluster may have many waiting jobs. */
    private StepResult restart(JobStatus status) {
        StoreEntry entry = status.image().orElseThrow();
        long bytes = entry.label().orElseThrow().memoryBytes();
        Set<String> roomy = answeringNodes()
                .filter(node -> node.reading().memoryAvailableBytes() > bytes)
                .map(SiteNodes.Candidate::name)
                .collect(Collectors.toSet());
        try {
            MoveResult result =
                    images.resumeOnBest(entry, JobOptions.NONE, Caller.runtimeOf(ports.self()), roomy::contains);
            return result.succeeded()
                    ? StepResult.DONE
                    : new StepResult.Failed(
                            result.describe(),
                            roomy.isEmpty()
                                    || result instanceof MoveResult.Refused(List<Reason> reasons)
                                            && reasons.stream()
                                                    .allMatch(reason -> JobMover.isPassing(reason)
                                                            || Finding.NO_MEMORY.causes(reason)));
        } catch (OperatorException e) {
            LOG.debug("job {} stays stored", status.id(), e);
            return new StepResult.Failed(Failures.describe(e), false);
        }
    }
}
