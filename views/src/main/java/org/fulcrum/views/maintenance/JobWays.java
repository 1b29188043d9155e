package org.fulcrum.views.maintenance;

import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Notes where the jobs have gone during a rolling reboot. A node forgets its moves when it reboots. */
final class JobWays {
    private static final int MAX_WAYS = 4096;

    private final Map<String, Map<String, RebootRow>> byNode = new HashMap<>();

    /** The node that each stored job has left. */
    private final Map<String, String> storedFrom = new HashMap<>();

    private Instant started = Instant.EPOCH;

    /** Adds the moves of a snapshot that belong to a reboot. */
    void update(SnapshotIndex cluster, RebootProgress reboot) {
        if (!reboot.started().equals(started)) {
            started = reboot.started();
            byNode.clear();
            storedFrom.clear();
        }
        if (!reboot.isRunning() && storedFrom.isEmpty()) {
            return;
        }
        for (Activity move : cluster.snapshot().activities().reversed()) {
            if (move.job().isPresent()
                    && move.result().filter(MoveResult::succeeded).isPresent()
                    && cluster.snapshot()
                            .takenAt()
                            .minusMillis(move.ageMillis())
                            .isAfter(started)) {
                add(move, move.job().get(), cluster);
            }
        }
    }

    private void add(Activity move, String id, SnapshotIndex cluster) {
        boolean isResume = move.from().equals(MoveCost.STORAGE);
        String node = isResume ? storedFrom.get(id) : move.from();
        if (node == null || byNode.values().stream().mapToInt(Map::size).sum() >= MAX_WAYS) {
            return;
        }
        Map<String, RebootRow> ways = byNode.computeIfAbsent(node, _ -> new LinkedHashMap<>());
        Optional<RebootRow> known = Optional.ofNullable(ways.get(id));
        String name = cluster.jobs()
                .shortName(id)
                .map(text -> text.replaceFirst("^job ", ""))
                .or(() -> known.map(RebootRow::name))
                .orElse(id);
        boolean isStored = move.to().equals(MoveCost.STORAGE);
        if (isStored && known.isEmpty()) {
            storedFrom.put(id, node);
        }
        RebootRow way = new RebootRow(
                node + " " + id,
                false,
                name,
                isResume
                        ? "was stored, and has resumed on " + move.to()
                        : isStored ? "is stored" : "has moved to " + move.to(),
                isStored ? RebootRow.State.WAITING : RebootRow.State.DONE);
        if (known.isEmpty()
                || known.get().state() != RebootRow.State.DONE
                || known.get().name().equals(id) && !isStored) {
            ways.put(id, way);
        }
    }

    /** Returns the jobs that have left a node. The row of a stored job has what the job waits for. */
    Stream<RebootRow> of(String node, SnapshotIndex cluster) {
        return byNode.getOrDefault(node, Map.of()).entrySet().stream().map(way -> {
            RebootRow row = way.getValue();
            return cluster.jobs()
                    .job(way.getKey())
                    .filter(job -> row.state() == RebootRow.State.WAITING
                            && job.isStored()
                            && !job.job().obstacle().isEmpty())
                    .map(job -> new RebootRow(
                            row.key(),
                            false,
                            row.name(),
                            row.text() + "; " + NodeWords.of(job.job().obstacle()),
                            row.state()))
                    .orElse(row);
        });
    }
}
