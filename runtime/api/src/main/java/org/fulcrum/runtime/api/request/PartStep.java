package org.fulcrum.runtime.api.request;

import java.lang.reflect.Type;

/**
 * Carries an action out for exactly one part. A job without parts is its only part. The step fails if the part has a
 * new home by now.
 *
 * @param pid the first process of the part on the asked node; 0 if the part is stored
 * @param <R> the type of the result
 */
public record PartStep<R>(String job, int pid, JobAction<R> action) implements JobRequest<R>, SlowRequest {
    /** Returns the step for a stored part. */
    public static <R> PartStep<R> ofStored(String job, JobAction<R> action) {
        return new PartStep<>(job, 0, action);
    }

    /** Returns whether the part is in the checkpoint directory, or is just leaving it. */
    public boolean isStored() {
        return pid == 0;
    }

    @Override
    public Type resultType() {
        return ResultTypes.of(action.getClass());
    }
}
