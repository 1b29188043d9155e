package org.fulcrum.app;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.Reboots;

/** Sends each query and order for rolling reboots over the current connection. */
record ReconnectingReboots(ReconnectingConnection connections) implements Reboots {
    @Override
    public CompletableFuture<RebootProgress> latest() {
        return connections.ask(connection -> connection.reboots().latest());
    }

    @Override
    public CompletableFuture<List<String>> problems(RebootOrder order) {
        return connections.ask(connection -> connection.reboots().problems(order));
    }

    @Override
    public CompletableFuture<RebootProgress> order(RebootOrder order) {
        return connections.ask(connection -> connection.reboots().order(order));
    }

    @Override
    public CompletableFuture<RebootProgress> cancel() {
        return connections.ask(connection -> connection.reboots().cancel());
    }
}
