package org.fulcrum.runtime.node.ssh;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.Reboots;
import org.fulcrum.runtime.member.socket.ApiJson;

/** The queries and orders for rolling reboots of a console that reaches a node through ssh. */
record SshReboots(SshConnection connection) implements Reboots {
    private static Map<String, Object> fields(RebootOrder order) {
        return Map.of("order", ApiJson.write(order).toString());
    }

    @Override
    public CompletableFuture<RebootProgress> latest() {
        return connection.call("reboot-status", Map.of(), RebootProgress.class);
    }

    @Override
    public CompletableFuture<List<String>> problems(RebootOrder order) {
        return connection.call("reboot-problems", fields(order), String[].class).thenApply(List::of);
    }

    @Override
    public CompletableFuture<RebootProgress> order(RebootOrder order) {
        return connection.call("reboot", fields(order), RebootProgress.class);
    }

    @Override
    public CompletableFuture<RebootProgress> cancel() {
        return connection.call("reboot-cancel", Map.of(), RebootProgress.class);
    }
}
