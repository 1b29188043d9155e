package org.fulcrum.views;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.fulcrum.runtime.api.operator.Reboots;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.runtime.api.request.Request;

/** Records the orders about rolling reboots. Answers at once with what a test has set. */
public final class ScriptedReboots implements Reboots {
    public final List<RebootOrder> orders = new CopyOnWriteArrayList<>();
    public volatile List<String> problems = List.of();
    public volatile RebootProgress progress = RebootProgress.NONE;

    @Override
    public CompletableFuture<RebootProgress> latest() {
        return CompletableFuture.completedFuture(progress);
    }

    @Override
    public CompletableFuture<List<String>> problems(RebootOrder order) {
        return CompletableFuture.completedFuture(problems);
    }

    @Override
    public CompletableFuture<RebootProgress> order(RebootOrder order) {
        orders.add(order);
        progress = new RebootProgress(
                "running",
                "",
                "vera",
                order.reason(),
                Samples.TAKEN_AT,
                order.hibernates(),
                "",
                order.nodes().stream()
                        .map(name -> new RebootProgress.Node(name, RebootStage.WAITING, Samples.TAKEN_AT, ""))
                        .toList(),
                List.of(),
                order.atOnce());
        return latest();
    }

    @Override
    public CompletableFuture<RebootProgress> cancel() {
        RebootProgress p = progress;
        progress = new RebootProgress(
                "cancelled",
                "",
                p.by(),
                p.reason(),
                p.started(),
                p.hibernates(),
                "vera has cancelled it",
                p.nodes(),
                List.of(),
                p.atOnce());
        return latest();
    }

    @Override
    public <R> CompletableFuture<R> send(Optional<String> node, Request<R> request) {
        throw new UnsupportedOperationException(request.toString());
    }
}
