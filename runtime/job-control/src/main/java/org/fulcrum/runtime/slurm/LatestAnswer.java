package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.work.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a slow question on another thread. An answer that comes too late for one caller serves the next callers.
 * Thread-safe.
 */
public final class LatestAnswer<T> {
    private static final Logger LOG = LoggerFactory.getLogger(LatestAnswer.class);

    /** An answer that has arrived longer ago than this time is not used. */
    private static final Duration LIFETIME = Duration.ofSeconds(90);

    private record Answer<T>(T value, long arrivedNanos) {}

    private final Workers workers;
    private final String threadName;
    private final Recent.Question<T> question;
    private final Duration interval;
    private final LongSupplier clockNanos;
    private CompletableFuture<?> pending = CompletableFuture.completedFuture(true);
    private volatile Optional<Answer<T>> last = Optional.empty();

    /** Asks nothing yet. {@code interval} is the min time between an answer and the next question. */
    public LatestAnswer(
            Workers workers,
            String threadName,
            Recent.Question<T> question,
            Duration interval,
            LongSupplier clockNanos) {
        this.workers = workers;
        this.threadName = threadName;
        this.question = question;
        this.interval = interval;
        this.clockNanos = clockNanos;
    }

    /**
     * Asks again if that is due, and waits at most {@code timeout}. Returns the latest answer; empty if its question
     * has failed.
     */
    public Optional<T> get(Duration timeout) {
        CompletableFuture<Boolean> answered = refresh().thenApply(_ -> true);
        if (!answered.isDone()) {
            workers.schedule(timeout, () -> answered.complete(false));
        }
        answered.join();
        return youngerThan(LIFETIME);
    }

    /** Returns whether the latest answer is younger than the interval. */
    public boolean isCurrent() {
        return youngerThan(interval).isPresent();
    }

    private Optional<T> youngerThan(Duration age) {
        return last.filter(answer -> clockNanos.getAsLong() - answer.arrivedNanos < age.toNanos())
                .map(Answer::value);
    }

    private synchronized CompletableFuture<?> refresh() {
        if (pending.isDone() && !isCurrent()) {
            pending = CompletableFuture.runAsync(this::ask, task -> workers.start(threadName, task));
        }
        return pending;
    }

    private void ask() {
        try {
            last = Optional.of(new Answer<>(question.ask(), clockNanos.getAsLong()));
        } catch (IOException | RuntimeException e) {
            LOG.debug("the question has failed", e);
            last = Optional.empty();
        }
    }
}
