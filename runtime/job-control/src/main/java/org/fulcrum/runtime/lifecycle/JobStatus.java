package org.fulcrum.runtime.lifecycle;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.store.StoreEntry;

/**
 * Everything that a node's controller knows about one job or part. Immutable. A job can be in several places at once:
 * it may return before its old copy is gone, and a listing of the checkpoint directory is always a little old.
 *
 * @param running the job, if its home is this node
 * @param copy the job that an open move of the engine freezes or builds on this node
 * @param image the job's entry in the latest listing. Only the first storing node of a site has images
 */
public record JobStatus(
        String id,
        Optional<RunningJob> running,
        Optional<Job> copy,
        Optional<StoreEntry> image,
        Map<JobOperation, OpenOperation> operations,
        Map<JobOperation, LastAttempt> attempts) {
    static JobStatus unknown(String id) {
        return new JobStatus(id, Optional.empty(), Optional.empty(), Optional.empty(), Map.of(), Map.of());
    }

    /** Returns the job of a status for which a rule about running jobs has started an operation. */
    public Job runningJob() {
        return running.orElseThrow().job();
    }

    /** Returns the facts about a job, if it still runs here in the same epoch. */
    public Optional<RunningJob> runningAs(Job job) {
        return running.filter(found -> found.job().epoch() == job.epoch());
    }

    /** Returns whether an operation has begun and not ended. */
    public boolean has(JobOperation operation) {
        return operations.containsKey(operation);
    }

    /** Returns an operation that has begun and not ended. */
    public Optional<OpenOperation> open(JobOperation operation) {
        return Optional.ofNullable(operations.get(operation));
    }

    /** Returns the steps of an open operation. */
    public <T extends JobSteps> Optional<T> steps(JobOperation operation, Class<T> type) {
        return open(operation).flatMap(OpenOperation::steps).map(type::cast);
    }

    /** Returns how an operation has last ended, for the present epoch or image. */
    public Optional<LastAttempt> lastAttempt(JobOperation operation) {
        return Optional.ofNullable(attempts.get(operation));
    }

    /** Returns whether the job could be harmed if this machine was switched off. */
    public boolean needsNode() {
        return running.isPresent()
                || copy.isPresent()
                || has(JobOperation.PART_TRANSFER)
                || has(JobOperation.ORDER)
                || has(JobOperation.TRANSFER)
                || has(JobOperation.HANDOVER);
    }

    long epoch() {
        return running.map(found -> found.job().epoch()).orElse(0L);
    }

    boolean isUnknown() {
        return running.isEmpty() && copy.isEmpty() && image.isEmpty() && operations.isEmpty();
    }

    JobStatus withRunning(Optional<RunningJob> next) {
        boolean isSameEpoch = next.flatMap(found -> runningAs(found.job())).isPresent();
        return new JobStatus(
                id,
                next,
                copy,
                image,
                operations,
                isSameEpoch ? attempts : attemptsWithout(JobOperation.Subject.RUNNING_JOB));
    }

    JobStatus withCopy(Optional<Job> next) {
        return new JobStatus(id, running, next, image, operations, attempts);
    }

    JobStatus withImage(Optional<StoreEntry> next) {
        return new JobStatus(
                id,
                running,
                copy,
                next,
                operations,
                next.isPresent() ? attempts : attemptsWithout(JobOperation.Subject.IMAGE));
    }

    JobStatus withOpen(JobOperation operation, Optional<OpenOperation> next) {
        return new JobStatus(id, running, copy, image, changed(operations, operation, next), attempts);
    }

    JobStatus withAttempt(JobOperation operation, Optional<LastAttempt> next) {
        return new JobStatus(id, running, copy, image, operations, changed(attempts, operation, next));
    }

    /** Drops a result whose epoch or image is gone. */
    JobStatus withResult(JobOperation operation, long ofEpoch, StepResult result, long nowMillis) {
        boolean counts = switch (operation.subject) {
            case NONE -> false;
            case RUNNING_JOB -> running.isPresent() && epoch() == ofEpoch;
            case IMAGE -> image.isPresent();
        };
        return counts
                ? withAttempt(
                        operation, Optional.of(LastAttempt.after(lastAttempt(operation), operation, result, nowMillis)))
                : this;
    }

    private Map<JobOperation, LastAttempt> attemptsWithout(JobOperation.Subject subject) {
        return attempts.entrySet().stream()
                .filter(entry -> entry.getKey().subject != subject)
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static <V> Map<JobOperation, V> changed(Map<JobOperation, V> before, JobOperation key, Optional<V> value) {
        Map<JobOperation, V> after = new EnumMap<>(JobOperation.class);
        after.putAll(before);
        value.ifPresentOrElse(present -> after.put(key, present), () -> after.remove(key));
        return Collections.unmodifiableMap(after);
    }
}
