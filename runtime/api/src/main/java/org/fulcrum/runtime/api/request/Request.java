package org.fulcrum.runtime.api.request;

import java.lang.reflect.Type;
import java.util.concurrent.CompletableFuture;

/**
 * A question or an order. Each kind is a record with a name that no other kind has.
 *
 * @param <R> the type of the result
 */
public sealed interface Request<R> permits NodeRequest, Query {
    /** Returns the type of the result. */
    default Type resultType() {
        return ResultTypes.of(getClass());
    }

    /** Gives the result of this request its type, after a switch over the kinds of requests has lost that type. */
    @SuppressWarnings("unchecked")
    default R cast(Object result) {
        return (R) result;
    }

    /** Like {@link #cast}, for a result that is not ready yet. */
    @SuppressWarnings("unchecked")
    default CompletableFuture<R> castPending(CompletableFuture<?> result) {
        return (CompletableFuture<R>) result;
    }
}
