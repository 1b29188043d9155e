package org.fulcrum.runtime.jobmanager;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.move.rules.Finding;

/**
 * Stores why jobs and processes cannot move. An examination is expensive. So each update examines for only 0.1 s, and
 * begins with the oldest results. Thread-safe.
 */
final class KnownObstacles {
    private static final long BUDGET_NANOS = 100_000_000;
    private static final long MIN_INTERVAL_NANOS = 1_000_000_000;
    private static final long MAX_AGE_NANOS = 20_000_000_000L;
    private static final int MAX_CHARS = 300;

    /** An examination in the background also meets these states of a process. */
    private static final Set<String> PASSING = Set.of(Finding.ENDED.code(), Finding.TRACED.code());

    private record Result(String text, Optional<ObstacleKind> kind, List<String> warnings, long atNanos) {}

    private final Map<String, Result> results = new ConcurrentHashMap<>();
    private final ReentrantLock updating = new ReentrantLock();
    private long updatedNanos = System.nanoTime() - MIN_INTERVAL_NANOS;

    /** Runs some of the examinations, which are given by their subjects. Forgets all other subjects. */
    void update(Map<String, Supplier<List<Reason>>> examinations) {
        if (!updating.tryLock()) {
            return;
        }
        try {
            long now = System.nanoTime();
            results.keySet().retainAll(examinations.keySet());
            if (now - updatedNanos >= MIN_INTERVAL_NANOS) {
                examinations.entrySet().stream()
                        .filter(e -> ageNanos(e.getKey(), now) >= MAX_AGE_NANOS)
                        .sorted(Comparator.comparingLong(e -> -ageNanos(e.getKey(), now)))
                        .toList()
                        .stream()
                        .takeWhile(_ -> System.nanoTime() - now < BUDGET_NANOS)
                        .forEach(
                                e -> results.put(e.getKey(), result(e.getValue().get(), now)));
                updatedNanos = System.nanoTime();
            }
        } finally {
            updating.unlock();
        }
    }

    private long ageNanos(String subject, long now) {
        Result known = results.get(subject);
        return known == null ? Long.MAX_VALUE : now - known.atNanos;
    }

    private static Result result(List<Reason> reasons, long now) {
        List<String> warnings = reasons.stream()
                .filter(Jobs::warnsOfDifference)
                .map(reason -> PlainText.shortened(reason.text(), MAX_CHARS))
                .toList();
        Optional<Reason> blocker = reasons.stream()
                .filter(reason -> reason.severity() == Reason.Severity.BLOCKER
                        && !JobMover.isPassing(reason)
                        && !PASSING.contains(reason.code()))
                .findFirst();
        return new Result(
                blocker.map(reason -> PlainText.shortened(reason.text(), MAX_CHARS))
                        .orElse(""),
                blocker.flatMap(ObstacleKind::of),
                warnings,
                now);
    }

    /** Returns the word for the kind of a subject's first obstacle, or an empty word, if the subject was examined. */
    Optional<String> kindOf(String subject) {
        return Optional.ofNullable(results.get(subject))
                .map(known -> known.kind.map(ObstacleKind::word).orElse(""));
    }

    /** Returns the first obstacle of a subject; empty if none is known. */
    String of(String subject) {
        Result known = results.get(subject);
        return known == null ? "" : known.text;
    }

    /** Returns what a job may notice at a new home, as far as this is known. */
    List<String> warningsOf(String subject) {
        Result known = results.get(subject);
        return known == null ? List.of() : known.warnings;
    }
}
