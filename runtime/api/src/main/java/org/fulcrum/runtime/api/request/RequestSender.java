package org.fulcrum.runtime.api.request;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the requests of one user. Implementations are thread-safe. No method blocks, and each future may fail with an
 * {@code OperatorException}.
 */
public interface RequestSender {
    /** Sends a request to a node. Without a node, the sender chooses one of the local site. */
    <R> CompletableFuture<R> send(Optional<String> node, Request<R> request);

    /** Sends a request to a node. */
    default <R> CompletableFuture<R> sendTo(String node, Request<R> request) {
        return send(Optional.of(node), request);
    }

    /** Sends a request that every node of the local site can answer. */
    default <R> CompletableFuture<R> sendToSite(Request<R> request) {
        return send(Optional.empty(), request);
    }
}
