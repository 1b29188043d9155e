package org.fulcrum.runtime.api.operator;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.request.Query;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.api.request.RequestSender;

/**
 * Queries and orders for the rolling reboots of the local site. Implementations are thread-safe. No method blocks, and
 * each future may fail with {@code OperatorException}.
 */
public interface Reboots extends RequestSender {
    /** Returns the latest rolling reboot. Only operators get the details. */
    default CompletableFuture<RebootProgress> latest() {
        return sendToSite(new Query.ProgressAfter(new RebootRequest.ShowReboot(true)));
    }

    /** Returns why an order would be refused; empty if it would be accepted. Requires the role admin. */
    default CompletableFuture<List<String>> problems(RebootOrder order) {
        return sendToSite(new RebootRequest.PreviewReboot(order));
    }

    /** Begins a rolling reboot, which continues without the caller. Requires the role admin. */
    default CompletableFuture<RebootProgress> order(RebootOrder order) {
        return sendToSite(new Query.ProgressAfter(new RebootRequest.StartReboot(order)));
    }

    /** Stops the rolling reboot after the present nodes. Requires the role admin. */
    default CompletableFuture<RebootProgress> cancel() {
        return sendToSite(new Query.ProgressAfter(new RebootRequest.CancelReboot(true)));
    }
}
