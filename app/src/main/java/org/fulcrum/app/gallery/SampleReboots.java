package org.fulcrum.app.gallery;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.Reboots;

/** Accepts each plan of a rolling reboot, and refuses all orders. */
final class SampleReboots implements Reboots {
    @Override
    public CompletableFuture<RebootProgress> latest() {
        return CompletableFuture.completedFuture(RebootProgress.NONE);
    }

    @Override
    public CompletableFuture<List<String>> problems(RebootOrder order) {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<RebootProgress> order(RebootOrder order) {
        return SampleOperator.refuse();
    }

    @Override
    public CompletableFuture<RebootProgress> cancel() {
        return SampleOperator.refuse();
    }
}
