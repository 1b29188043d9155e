package org.fulcrum.runtime.api.reboot;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Queries and orders for the rolling reboots of the local site. Implementations are thread-safe. No method blocks, and
 * each future may fail with {@code OperatorException}.
 */
public interface Reboots {
    /** Returns the latest rolling reboot. Only operators get the details. */
    CompletableFuture<RebootProgress> latest();

    /** Returns why an order would be refused; empty if it would be accepted. Requires the role admin. */
    CompletableFuture<List<String>> problems(RebootOrder order);

    /** Begins a rolling reboot, which continues without the caller. Requires the role admin. */
    CompletableFuture<RebootProgress> order(RebootOrder order);

    /** Stops the rolling reboot after the present nodes. Requires the role admin. */
    CompletableFuture<RebootProgress> cancel();
}
