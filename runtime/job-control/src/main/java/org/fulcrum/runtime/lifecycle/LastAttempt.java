package org.fulcrum.runtime.lifecycle;

import java.util.Optional;

/**
 * How an operation of a job has last ended.
 *
 * @param pauseMillis min time from that end to the next attempt
 * @param failure empty after a success
 * @param isRepeatedFailure whether the attempt has failed for a lasting cause, right after another failure
 */
public record LastAttempt(long endedMillis, long pauseMillis, Optional<String> failure, boolean isRepeatedFailure) {
    static LastAttempt after(
            Optional<LastAttempt> previous, JobOperation operation, StepResult result, long nowMillis) {
        return switch (result) {
            case StepResult.Done done -> new LastAttempt(nowMillis, done.pause().toMillis(), Optional.empty(), false);
            case StepResult.Failed failed -> {
                Optional<Long> doubled = previous.filter(last -> last.failure.isPresent() && !failed.isTemporary())
                        .map(last -> Math.min(2 * last.pauseMillis, operation.maxRetryMillis));
                yield new LastAttempt(
                        nowMillis,
                        doubled.orElse(operation.firstRetryMillis),
                        Optional.of(failed.cause()),
                        doubled.isPresent());
            }
            case StepResult.Again _ -> throw new IllegalArgumentException("the operation has not ended");
        };
    }
}
