package org.fulcrum.views.activity;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.views.kit.data.LocalSite;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Notes when guests of other sites come and go. The moves of such guests are listed only at their own site. */
final class GuestVisits {
    private static final int MAX_CHANGES = 32;

    /** An arrival on a node, or a departure from it. */
    record Change(ProcessKey guest, String node, boolean hasArrived, Instant time) {}

    private final Deque<Change> changes = new ArrayDeque<>();
    private Optional<Map<ProcessKey, String>> present = Optional.empty();

    /** Compares a snapshot with the previous one, and returns the latest changes. */
    List<Change> update(SnapshotIndex cluster) {
        Map<ProcessKey, String> now = new HashMap<>();
        if (cluster.snapshot().sites().size() > 1) {
            for (NodeSnapshot node : cluster.presentNodes()) {
                cluster.programsOn(node.name()).stream()
                        .filter(program -> cluster.node(program.key().home())
                                .filter(home -> LocalSite.contains(cluster, home))
                                .isEmpty())
                        .forEach(guest -> now.put(guest.key(), node.name()));
            }
        }
        Instant time = cluster.snapshot().takenAt();
        present.ifPresent(before -> {
            before.entrySet().stream()
                    .filter(old -> !now.containsKey(old.getKey()))
                    .forEach(old -> changes.push(new Change(old.getKey(), old.getValue(), false, time)));
            now.entrySet().stream()
                    .filter(guest -> !guest.getValue().equals(before.get(guest.getKey())))
                    .forEach(guest -> changes.push(new Change(guest.getKey(), guest.getValue(), true, time)));
        });
        present = Optional.of(now);
        while (changes.size() > MAX_CHANGES) {
            changes.removeLast();
        }
        return List.copyOf(changes);
    }
}
