package org.fulcrum.runtime.api.request;

import java.lang.reflect.Type;
import org.fulcrum.runtime.api.job.JobKey;

/**
 * The request of a person for one job or part. Its leader, the node in {@code job}, sends a {@link PartStep} to each
 * part.
 *
 * @param <R> the type of the result
 */
public record JobOrder<R>(JobKey job, boolean isForAllParts, JobAction<R> action)
        implements JobRequest<R>, SlowRequest {
    @Override
    public Type resultType() {
        return ResultTypes.of(action.getClass());
    }

    /** Returns the step that carries this order out for one part. */
    public PartStep<R> forPart(JobKey part) {
        return new PartStep<>(part.id(), part.pid(), action);
    }
}
