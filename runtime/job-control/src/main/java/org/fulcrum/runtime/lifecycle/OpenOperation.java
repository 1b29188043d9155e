package org.fulcrum.runtime.lifecycle;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An operation that has begun and not ended. Its times are those of {@code NodeClock.millis}.
 *
 * @param steps empty if the caller carries out the operation on its own thread
 * @param epoch the epoch of the running job when the operation began; 0 if the job did not run here
 * @param dueMillis the time of the next step. During a step, it is {@link #NOT_DUE} until an event asks for another one
 * @param stepEnd completes when the running step ends; empty between steps
 */
public record OpenOperation(
        Optional<JobSteps> steps,
        long epoch,
        long sinceMillis,
        long dueMillis,
        Optional<CompletableFuture<Boolean>> stepEnd) {
    /** The due time of a step that nobody has asked for. */
    public static final long NOT_DUE = Long.MAX_VALUE;

    /** Returns whether a step runs, or waits only for the limit of its operation. */
    public boolean isActive(long nowMillis) {
        return stepEnd.isPresent() || dueMillis <= nowMillis;
    }

    OpenOperation running() {
        return new OpenOperation(steps, epoch, sinceMillis, NOT_DUE, Optional.of(new CompletableFuture<>()));
    }

    OpenOperation waiting() {
        return new OpenOperation(steps, epoch, sinceMillis, dueMillis, Optional.empty());
    }

    OpenOperation dueBy(long millis) {
        return new OpenOperation(steps, epoch, sinceMillis, Math.min(dueMillis, millis), stepEnd);
    }
}
