package org.fulcrum.runtime.lifecycle;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The jobs that wait for a step of one kind of operation. Derived from their statuses. Not thread-safe. */
final class OperationQueue {
    /** A rule, and the step of the operations that it starts. */
    record Automatic(StartRule rule, Function<JobStatus, StepResult> step) {}

    private record Entry(JobStatus status, long dueMillis) {}

    private final JobOperation operation;
    private final Map<String, Entry> waiting = new LinkedHashMap<>();

    /** The steps that count against the limit, each with the status at its start. */
    private final Map<String, JobStatus> started = new LinkedHashMap<>();

    /** The times until which failed steps still count, because thousands of stored jobs may fail in a row. */
    private final Deque<Long> blockedUntil = new ArrayDeque<>();

    private Optional<Automatic> automatic = Optional.empty();

    OperationQueue(JobOperation operation) {
        this.operation = operation;
    }

    JobOperation operation() {
        return operation;
    }

    void setAutomatic(Optional<Automatic> next) {
        automatic = next;
    }

    /** Returns the steps of an operation that the rule starts. */
    JobSteps stepsFor(JobStatus status) {
        Function<JobStatus, StepResult> step = automatic.orElseThrow().step;
        return () -> step.apply(status);
    }

    /** Follows each change of a status or of the facts. Returns the job's due time. */
    long update(JobStatus status, SharedFacts facts) {
        long due = dueMillis(status, facts);
        if (due == OpenOperation.NOT_DUE) {
            waiting.remove(status.id());
        } else {
            waiting.put(status.id(), new Entry(status, due));
        }
        return due;
    }

    private long dueMillis(JobStatus status, SharedFacts facts) {
        Optional<OpenOperation> open = status.open(operation);
        if (open.isPresent()) {
            return open.get().stepEnd().isPresent()
                    ? OpenOperation.NOT_DUE
                    : open.get().dueMillis();
        }
        return automatic
                .flatMap(known -> known.rule.dueMillis(status, facts))
                .map(due -> status.lastAttempt(operation)
                        .map(last -> Math.max(due, last.endedMillis() + last.pauseMillis()))
                        .orElse(due))
                .orElse(OpenOperation.NOT_DUE);
    }

    /** Returns the jobs whose steps must start now. The caller must report the end of each step to {@link #release}. */
    List<String> takeDue(SharedFacts facts, long nowMillis) {
        blockedUntil.removeIf(until -> until <= nowMillis);
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<JobStatus> due = waiting.values().stream()
                .filter(entry -> entry.dueMillis <= nowMillis && (hasRoom() || !isLimited(entry.status)))
                .sorted(Comparator.comparingLong(Entry::dueMillis))
                .map(Entry::status)
                .collect(Collectors.toCollection(ArrayList::new));
        automatic.ifPresent(known -> due.sort(known.rule.precedence(facts)));
        List<String> taken = new ArrayList<>();
        boolean fits = true;
        for (JobStatus status : due) {
            if (isLimited(status)) {
                fits = fits
                        && hasRoom()
                        && automatic
                                .map(known -> known.rule.fitsBeside(status, List.copyOf(started.values()), facts))
                                .orElse(true);
                if (!fits) {
                    continue;
                }
                started.put(status.id(), status);
            }
            taken.add(status.id());
        }
        return taken;
    }

    private boolean hasRoom() {
        return started.size() + blockedUntil.size() < operation.limit;
    }

    private boolean isLimited(JobStatus status) {
        return status.open(operation)
                .flatMap(OpenOperation::steps)
                .map(JobSteps::isLimited)
                .orElse(true);
    }

    /** Follows the end of a step. Returns whether other jobs wait. */
    boolean release(String id, StepResult result, long nowMillis) {
        started.remove(id);
        if (result instanceof StepResult.Failed && operation.subject == JobOperation.Subject.IMAGE) {
            blockedUntil.add(nowMillis + operation.firstRetryMillis);
        }
        return !waiting.isEmpty();
    }

    /** Returns the next time at which a step may start without any event. */
    long nextMillis(long nowMillis) {
        long next = blockedUntil.isEmpty() ? OpenOperation.NOT_DUE : blockedUntil.getFirst();
        for (Entry entry : waiting.values()) {
            if (entry.dueMillis > nowMillis) {
                next = Math.min(next, entry.dueMillis);
            }
        }
        return next;
    }
}
