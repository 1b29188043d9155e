package org.fulcrum.views.plan;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.jspecify.annotations.Nullable;

/**
 * Model of a plan pane: the subject of the pane, which is a node or a site, and the state of the latest order for this
 * subject. Does not use JavaFX. Calls one listener after every change.
 */
public abstract class PlanModel {
    /**
     * Progress of an order.
     *
     * @param remaining number of processes that still have to leave
     * @param total highest number of such processes since the order
     */
    public record Progress(int remaining, int total) {
        /** Returns the share of processes that have left, 0 to 1. */
        public double fraction() {
            return total == 0 ? 1 : (double) (total - remaining) / total;
        }
    }

    private @Nullable SnapshotIndex index;
    private @Nullable String subject;
    private boolean orderPending;
    private String error = "";
    private Runnable listener = () -> {};

    /** Sets the listener that is called after every change. */
    public final void onChange(Runnable newListener) {
        listener = newListener;
    }

    /** Calls the listener. */
    protected final void changed() {
        listener.run();
    }

    /** Applies a new snapshot. Calls the listener only while the pane is open. */
    final void apply(SnapshotIndex latest) {
        index = latest;
        snapshotChanged(latest.snapshot());
        if (subject != null) {
            changed();
        }
    }

    /** Returns the index of the latest snapshot; empty before the first one. */
    protected final Optional<SnapshotIndex> index() {
        return Optional.ofNullable(index);
    }

    /** Updates the fields that depend on the latest snapshot. */
    protected abstract void snapshotChanged(ClusterSnapshot latest);

    /** Opens the pane for a node or site. */
    protected final void show(String name) {
        subject = name;
        orderPending = false;
        error = "";
        changed();
    }

    /** Closes the pane. */
    final void close() {
        subject = null;
        changed();
    }

    /** Returns the latest snapshot; empty before the first one. */
    protected final Optional<ClusterSnapshot> snapshot() {
        return index().map(SnapshotIndex::snapshot);
    }

    /** Returns the name of the shown node or site; empty if the pane is closed. */
    public final Optional<String> subject() {
        return Optional.ofNullable(subject);
    }

    /** Returns whether the pane shows the node or site with the given name. */
    protected final boolean isShown(String name) {
        return name.equals(subject);
    }

    /** Returns the age of the information about the shown node or site; empty if there is no information. */
    protected abstract Optional<Long> ageMillis();

    /** Returns why the user may give no order in this pane; empty if the user may. */
    public final Optional<String> refusal() {
        return index().flatMap(cluster -> refusal(cluster.access()));
    }

    /** Returns why a user may give no order in this pane. */
    protected Optional<String> refusal(Access access) {
        return access.refusalForNodes();
    }

    /** Returns the progress of the latest order. */
    public abstract Progress progress();

    /** Returns whether an order has been sent and not answered yet. */
    public final boolean orderPending() {
        return orderPending;
    }

    /** Returns why the latest order failed; empty if it did not fail. */
    public final String error() {
        return error;
    }

    /** Records that an order has been sent. */
    final void orderSent() {
        orderPending = true;
        error = "";
        changed();
    }

    /** Records that the latest order has been answered. */
    protected final void orderAnswered() {
        orderPending = false;
        changed();
    }

    /** Records why an order failed. */
    final void orderFailed(String why) {
        error = why;
        orderAnswered();
    }

    /** Replaces the ids of jobs in lines of a node by their names. */
    public final List<String> withNames(List<String> lines) {
        return index().map(
                        cluster -> lines.stream().map(cluster.jobs()::withNames).toList())
                .orElse(lines);
    }
}
