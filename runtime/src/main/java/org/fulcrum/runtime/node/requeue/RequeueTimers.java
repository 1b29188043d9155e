package org.fulcrum.runtime.node.requeue;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;

/** Measures the waits of one {@link Requeue}, and paces its questions to Slurm. Not thread-safe. */
final class RequeueTimers {
    private static final long FIRST_POLL_NANOS = 200_000_000;
    private static final long MAX_POLL_NANOS = 2_000_000_000;

    private final long startNanos = System.nanoTime();
    private long requeuedNanos = startNanos;
    private OptionalLong releasedNanos = OptionalLong.empty();
    private long pollNanos = FIRST_POLL_NANOS;

    double totalMillis() {
        return (System.nanoTime() - startNanos) / 1e6;
    }

    /** Begins the wait for an allocation again. */
    void restartWait() {
        requeuedNanos = System.nanoTime();
    }

    /** Returns the length of the wait for an allocation. */
    Duration waited() {
        return Duration.ofNanos(System.nanoTime() - requeuedNanos);
    }

    /** Records that Slurm may start the job from now on. */
    void noteRelease() {
        releasedNanos = OptionalLong.of(System.nanoTime());
    }

    void forgetRelease() {
        releasedNanos = OptionalLong.empty();
    }

    /** Returns the time since {@link #noteRelease}; empty without a release. */
    Optional<Duration> sinceRelease() {
        return releasedNanos.stream()
                .mapToObj(since -> Duration.ofNanos(System.nanoTime() - since))
                .findFirst();
    }

    /** Returns to the shortest interval between polls. */
    void pollOften() {
        pollNanos = FIRST_POLL_NANOS;
    }

    /** Sleeps until the next poll. The interval grows from 200 ms to 2 s. */
    void awaitNextPoll() {
        LockSupport.parkNanos(pollNanos);
        pollNanos = Math.min(MAX_POLL_NANOS, pollNanos + pollNanos / 8);
    }
}
