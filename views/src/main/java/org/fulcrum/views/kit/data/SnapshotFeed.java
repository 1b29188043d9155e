package org.fulcrum.views.kit.data;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.operator.Operator;
import org.jspecify.annotations.Nullable;

/**
 * Delivers snapshots from the runtime's threads to the JavaFX thread. At most one delivery is queued, and each delivery
 * takes the latest snapshot. So a slow display skips snapshots instead of showing old ones.
 */
public final class SnapshotFeed implements AutoCloseable {
    private final AtomicReference<@Nullable SnapshotIndex> pending = new AtomicReference<>();
    private final Executor fxThread;
    private final DetailsFetcher details;
    private final Consumer<SnapshotIndex> listener;
    private final Operator.Subscription subscription;
    private volatile boolean closed;

    /**
     * Subscribes to the snapshots of an operator.
     *
     * @param fxThread executor that runs tasks on the JavaFX thread, for example {@code Platform::runLater}
     * @param listener called on the JavaFX thread with each delivered snapshot
     */
    public SnapshotFeed(Operator operator, Executor fxThread, Consumer<SnapshotIndex> listener) {
        this.fxThread = fxThread;
        this.listener = listener;
        details = new DetailsFetcher(operator);
        this.subscription = operator.subscribe(this::offer);
    }

    private void offer(ClusterSnapshot snapshot) {
        if (pending.getAndSet(new SnapshotIndex(snapshot, details.update(snapshot))) == null) {
            fxThread.execute(this::deliver);
        }
    }

    private void deliver() {
        SnapshotIndex snapshot = pending.getAndSet(null);
        if (snapshot != null && !closed) {
            listener.accept(snapshot);
        }
    }

    /** Ends the subscription. No snapshot is delivered afterwards. */
    @Override
    public void close() {
        closed = true;
        subscription.close();
    }
}
