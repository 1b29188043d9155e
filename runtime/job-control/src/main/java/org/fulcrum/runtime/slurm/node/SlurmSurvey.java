package org.fulcrum.runtime.slurm.node;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.slurm.Recent;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmQueue;
import org.fulcrum.runtime.slurm.SlurmSettings;

/**
 * Asks the controller about the whole cluster while any console watches. The questions have their own pace, so they do
 * not depend on the number of consoles. Thread-safe.
 */
final class SlurmSurvey {
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(3);
    private static final Duration INTERVAL_PER_NODE = Duration.ofMillis(10);
    private static final Duration SETTINGS_AGE = Duration.ofMinutes(1);

    /** The survey ends if no console has asked during this number of intervals. */
    private static final int IDLE_INTERVALS = 10;

    private static final long FIRST_ANSWER_MILLIS = 2_000;

    private final Recent<SlurmSettings> settings = new Recent<>(SlurmController.INSTALLED::settings);
    private volatile Optional<SlurmFacts> latest = Optional.empty();
    private volatile String failure = "";
    private Optional<CompletableFuture<Boolean>> firstAnswer = Optional.empty();
    private int idleIntervals;

    /** Returns the latest answers. The first call waits up to 2 s for them. */
    SlurmOverview overview(Visibility view, String node) {
        watch().copy()
                .completeOnTimeout(false, FIRST_ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        return latest.map(facts -> facts.overview(view, node, failure))
                .orElseGet(() -> new SlurmOverview(
                        Instant.EPOCH,
                        failure.isEmpty() ? "the controller has not answered yet" : failure,
                        0,
                        Map.of()));
    }

    private synchronized CompletableFuture<Boolean> watch() {
        idleIntervals = 0;
        if (firstAnswer.isEmpty()) {
            CompletableFuture<Boolean> answered = new CompletableFuture<>();
            firstAnswer = Optional.of(answered);
            Thread.ofPlatform().daemon().name("slurm survey").start(() -> run(answered));
        }
        return firstAnswer.orElseThrow();
    }

    private void run(CompletableFuture<Boolean> answered) {
        do {
            try {
                latest = Optional.of(new SlurmFacts(
                        Instant.now(),
                        settings.get(SETTINGS_AGE),
                        SlurmController.INSTALLED.nodes(),
                        SlurmQueue.read()));
                failure = "";
            } catch (IOException | RuntimeException e) {
                failure = Failures.describe(e);
            }
            answered.complete(true);
            long nodes = latest.map(facts -> facts.nodes().size()).orElse(0);
            LockSupport.parkNanos(Math.max(MIN_INTERVAL.toNanos(), INTERVAL_PER_NODE.toNanos() * nodes));
        } while (isWatched());
    }

    private synchronized boolean isWatched() {
        if (++idleIntervals > IDLE_INTERVALS) {
            firstAnswer = Optional.empty();
            latest = Optional.empty();
        }
        return firstAnswer.isPresent();
    }
}
