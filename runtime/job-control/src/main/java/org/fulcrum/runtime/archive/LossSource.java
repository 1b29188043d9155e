package org.fulcrum.runtime.archive;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.member.membership.Visibility;

/** The deaths of nodes that nobody has dismissed, as one member knows them. Thread-safe. */
public abstract class LossSource {

    LossSource() {}

    abstract List<Loss> shown();

    /** Takes a loss that a node has just dismissed, so that the next snapshot already lacks it. */
    abstract void dismissed(Loss loss);

    /** Updates the losses if they are old. The future completes within 1 s, and never fails. */
    public abstract CompletableFuture<?> refresh();

    /** Returns the outages of the nodes that are not back, with the programs of all users. */
    public List<NodeLoss> outages() {
        return shown().stream()
                .filter(loss -> !loss.back())
                .map(Loss::toNodeLoss)
                .toList();
    }

    /** Returns the names of the nodes that are off for maintenance. */
    public List<String> offNodes() {
        return shown().stream()
                .filter(loss -> loss.off() != null)
                .map(Loss::node)
                .toList();
    }

    /** Returns a snapshot with the losses that a reader may see. */
    public ClusterSnapshot addTo(ClusterSnapshot snapshot, Visibility view) {
        return Loss.addTo(snapshot, shown(), view);
    }
}
