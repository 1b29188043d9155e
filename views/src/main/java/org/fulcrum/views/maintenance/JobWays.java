package org.fulcrum.views.maintenance;

import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Notes where the jobs have gone during a rolling reboot, by comparing their homes from snapshot to snapshot. */
final class JobWays {
    private static final int MAX_WAYS = 4096;

    /**
     * Jobs may leave before the console hears that the turn of their node has come. So it watches the next nodes too.
     */
    private static final int WATCHED_NODES = 32;

    private final Map<String, Map<String, RebootRow>> byNode = new HashMap<>();

    /** The node that each watched job must leave, or has left for the storage. */
    private final Map<String, String> origins = new HashMap<>();

    private Instant started = Instant.EPOCH;

    /** Applies a snapshot. */
    void update(SnapshotIndex cluster, RebootProgress reboot) {
        if (!reboot.started().equals(started)) {
            started = reboot.started();
            byNode.clear();
            origins.clear();
        }
        // A job may resume before any answer has listed it as stored.
        Set<String> stored = cluster.snapshot().activities().stream()
                .filter(move -> move.from().equals(MoveCost.STORAGE))
                .flatMap(move -> move.job().stream())
                .collect(Collectors.toSet());
        origins.entrySet()
                .removeIf(origin -> cluster.jobs()
                        .job(origin.getKey())
                        .filter(job -> follow(
                                job,
                                origin.getValue(),
                                stored.contains(job.id()) && !job.home().equals(origin.getValue())))
                        .isPresent());
        reboot.nodes().stream()
                .filter(node -> !node.stage().isFinal())
                .limit(WATCHED_NODES)
                .forEach(node -> watch(cluster, node.name()));
    }

    private void watch(SnapshotIndex cluster, String node) {
        cluster.jobs().groupsAt(node).stream()
                .takeWhile(_ -> origins.size() < MAX_WAYS)
                .forEach(job -> origins.putIfAbsent(job.id(), node));
    }

    /** Notes the present place of a job. Returns whether its way has ended. */
    private boolean follow(JobEntry job, String origin, boolean hasResumed) {
        boolean wasStored = hasResumed
                || Optional.ofNullable(byNode.getOrDefault(origin, Map.of()).get(job.id()))
                        .filter(way -> way.state() == RebootRow.State.WAITING)
                        .isPresent();
        if (job.isStored()) {
            note(
                    origin,
                    job,
                    "is stored"
                            + (job.job().obstacle().isEmpty()
                                    ? ""
                                    : "; " + NodeWords.of(job.job().obstacle())),
                    RebootRow.State.WAITING);
            return false;
        }
        boolean hasArrived =
                (job.isGroup() || job.hasEnded()) && (wasStored || !job.home().equals(origin));
        if (hasArrived) {
            note(
                    origin,
                    job,
                    (wasStored ? "was stored, and has resumed on " : "has moved to ") + job.home(),
                    RebootRow.State.DONE);
        }
        return hasArrived || job.hasEnded();
    }

    private void note(String origin, JobEntry job, String text, RebootRow.State state) {
        Map<String, RebootRow> ways = byNode.computeIfAbsent(origin, _ -> new LinkedHashMap<>());
        if (ways.containsKey(job.id())
                || byNode.values().stream().mapToInt(Map::size).sum() < MAX_WAYS) {
            ways.put(job.id(), new RebootRow(origin + " " + job.id(), false, NeedRow.name(job), text, state));
        }
    }

    /** Returns the jobs that have left a node. */
    Stream<RebootRow> of(String node) {
        return byNode.getOrDefault(node, Map.of()).values().stream();
    }
}
