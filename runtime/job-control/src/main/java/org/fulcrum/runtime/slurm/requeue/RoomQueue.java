package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.job.JobWait;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.Placeholder;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmException;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets Slurm find room for the jobs of a drain, before its queue gets the room. Each job has a {@link Placeholder}, and
 * continues untouched until that has started. Thread-safe.
 */
final class RoomQueue {
    private static final Logger LOG = LoggerFactory.getLogger(RoomQueue.class);

    /** A node that has refused a job is tried again after this time. */
    private static final long EXCLUSION_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** The placeholder of a job. Its node is empty while it waits. */
    private record Place(String slurmId, String reason, String node, Instant submitted, long sinceNanos) {}

    private record Exclusion(String jobId, String node) {}

    private final SlurmContext context;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<String, Place> byJob = new ConcurrentHashMap<>();
    private final Map<Exclusion, Long> excludedNanos = new ConcurrentHashMap<>();

    /** The placeholders that this object has submitted, and not yet cancelled. Guarded by the lock. */
    private final Set<String> submittedIds = new HashSet<>();

    /** True while Slurm may have placeholders of this node that this object does not know. */
    private volatile boolean mayHaveStrays;

    RoomQueue(SlurmContext context) {
        this.context = context;
    }

    private String name() {
        return "fulcrum-room-" + SlurmController.slurmName(context.self());
    }

    /** Lets the next update remove the placeholders of an earlier runtime. */
    void takeOver() {
        mayHaveStrays = true;
    }

    /** Submits a placeholder, unless the job has one. */
    void add(Job job, SlurmJob slurmJob) throws IOException {
        lock.lock();
        try {
            if (byJob.containsKey(job.id())) {
                return;
            }
            long now = context.clock().nanos();
            expireExclusions();
            Set<String> excluded = Stream.concat(
                            Stream.concat(Stream.of(context.self()), slurmJob.nodes().stream()),
                            excludedNanos.keySet().stream()
                                    .filter(pair -> pair.jobId.equals(job.id()))
                                    .map(Exclusion::node))
                    .collect(Collectors.toSet());
            long minutes = slurmJob.leftMinutes(context.clock().epochMillis());
            Placeholder placeholder =
                    new Placeholder(context.slurm(), name(), slurmJob, minutes, excluded, submittedIds::add);
            mayHaveStrays = true;
            String id;
            try {
                id = placeholder.submitAsRoot();
            } catch (SlurmException refused) { // the partition may be closed to root's account
                id = placeholder.submitAsOwner(false);
            }
            byJob.put(
                    job.id(),
                    new Place(
                            id,
                            "Priority",
                            "",
                            Instant.ofEpochMilli(context.clock().epochMillis()),
                            now));
            LOG.info(LogEvent.SLURM_HANDOVER, "job {} waits for room, with the placeholder {}", job.label(), id);
        } finally {
            lock.unlock();
        }
    }

    /** A waiting placeholder would avoid its nodes for ever. So it is dropped, and the drain submits another one. */
    private void expireExclusions() {
        long now = context.clock().nanos();
        excludedNanos.forEach((pair, since) -> {
            if (now - since > EXCLUSION_NANOS) {
                excludedNanos.remove(pair);
                byJob.computeIfPresent(pair.jobId, (_, place) -> place.node.isEmpty() ? null : place);
            }
        });
    }

    /** Returns the wait of a job whose placeholder has not started. */
    Optional<JobWait> waitOf(Job job) {
        return Optional.ofNullable(byJob.get(job.id()))
                .filter(place -> place.node.isEmpty())
                .map(place -> new JobWait(
                        "continues until Slurm has room on another node: " + place.reason,
                        place.reason,
                        place.submitted,
                        false));
    }

    /** Returns the node on which the placeholder of a job runs, by its name in Slurm. */
    Optional<String> nodeOf(Job job) {
        return Optional.ofNullable(byJob.get(job.id())).map(Place::node).filter(node -> !node.isEmpty());
    }

    /**
     * Gives up room that the job has failed to use, if the job has had it for some time. Its next placeholder avoids
     * that node.
     */
    void giveUp(Job job, Duration minAge) {
        Place place = byJob.get(job.id());
        if (place != null && !place.node.isEmpty() && context.clock().nanos() - place.sinceNanos >= minAge.toNanos()) {
            excludedNanos.put(
                    new Exclusion(job.id(), place.node), context.clock().nanos());
            remove(job);
        }
    }

    /** Returns the id that Slurm has for the placeholder of a job. */
    Optional<String> idOf(Job job) {
        return Optional.ofNullable(byJob.get(job.id())).map(Place::slurmId);
    }

    /** Cancels the placeholder of a job. After a failure, the next update does that. */
    void remove(Job job) {
        lock.lock();
        try {
            Optional.ofNullable(byJob.remove(job.id())).map(Place::slurmId).ifPresent(this::cancel);
        } finally {
            lock.unlock();
        }
    }

    /** Cancels a placeholder of any node, unless the id is empty. */
    void cancel(String slurmId) {
        lock.lock();
        try {
            if (!slurmId.isEmpty()) {
                context.slurm().cancel(slurmId);
                submittedIds.remove(slurmId);
            }
        } catch (IOException e) {
            mayHaveStrays = true;
        } finally {
            lock.unlock();
        }
    }

    /** Reads the states of all placeholders with one question. Cancels those that no job needs, and renamed ones. */
    void update() throws IOException {
        lock.lock();
        try {
            if (byJob.isEmpty() && submittedIds.isEmpty() && !mayHaveStrays) {
                return;
            }
            mayHaveStrays = true;
            expireExclusions();
            List<Job> running = context.jobs().running();
            byJob.keySet()
                    .retainAll(
                            context.areLeaving()
                                    ? running.stream().map(Job::id).collect(Collectors.toSet())
                                    : Set.of());
            Map<String, SlurmJob> found = context.slurm().jobs("--states=PENDING,RUNNING", "--name=" + name()).stream()
                    .collect(Collectors.toMap(SlurmJob::id, job -> job, (first, _) -> first));
            byJob.values().removeIf(place -> !found.containsKey(place.slurmId));
            byJob.replaceAll((_, place) -> {
                SlurmJob job = Objects.requireNonNull(found.remove(place.slurmId));
                return job.isRunning() && !place.node.isEmpty()
                        ? place
                        : new Place(
                                place.slurmId,
                                job.waitsFor(),
                                job.isRunning() ? job.nodeList() : "",
                                place.submitted,
                                context.clock().nanos());
            });
            Set<String> strays = new HashSet<>(submittedIds);
            strays.addAll(found.keySet());
            byJob.values().forEach(place -> strays.remove(place.slurmId));
            if (!strays.isEmpty()) {
                context.slurm().cancel(strays.toArray(String[]::new));
                submittedIds.removeAll(strays);
            }
            mayHaveStrays = false;
        } finally {
            lock.unlock();
        }
    }
}
