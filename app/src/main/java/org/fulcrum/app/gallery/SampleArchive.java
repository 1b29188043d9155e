package org.fulcrum.app.gallery;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.ClusterSample;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.EventList;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSample;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PastCluster;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.balancing.BalancingDecision;
import org.fulcrum.runtime.api.balancing.BalancingHistory;
import org.fulcrum.runtime.api.balancing.Gain;
import org.fulcrum.runtime.api.balancing.NodeLoad;
import org.fulcrum.runtime.api.balancing.PromisedGain;
import org.fulcrum.views.kit.data.Formats;

/** An invented past for a generated cluster. */
final class SampleArchive {
    private static final int SAMPLES = 360;
    private static final int SAMPLE_SECONDS = 10;
    private static final int MOVES = 40;

    private final GeneratedCluster cluster;
    private final ClusterSnapshot now;

    SampleArchive(GeneratedCluster cluster, ClusterSnapshot now) {
        this.cluster = cluster;
        this.now = now;
    }

    private Instant timeOf(int sample) {
        return now.takenAt().minusSeconds((long) SAMPLE_SECONDS * (SAMPLES - sample));
    }

    /** Returns a curve between 0.5 and 1 that ends at 1. */
    private static double wave(int sample, double period) {
        double age = SAMPLES - sample;
        return 0.75 + 0.2 * Math.cos(age / period) + 0.05 * Math.cos(age / 7);
    }

    CompletableFuture<List<ClusterSample>> clusterSamples() {
        List<NodeSnapshot> nodes =
                now.nodes().stream().filter(node -> !node.observer()).toList();
        double cpus = nodes.stream().mapToDouble(NodeSnapshot::cpuCount).sum();
        double demand = nodes.stream().mapToDouble(NodeSnapshot::demand).sum();
        long memory = nodes.stream().mapToLong(NodeSnapshot::memoryTotalBytes).sum();
        long used = memory
                - nodes.stream().mapToLong(NodeSnapshot::memoryAvailableBytes).sum();
        return CompletableFuture.completedFuture(IntStream.range(0, SAMPLES)
                .mapToObj(i -> new ClusterSample(
                        timeOf(i),
                        nodes.size()
                                + (int) now.losses().stream()
                                        .filter(loss -> loss.since().isAfter(timeOf(i)))
                                        .count(),
                        cpus,
                        demand * wave(i, 40),
                        memory,
                        (long) (used * wave(i, 90)),
                        (int) (now.processes().size() * wave(i, 40)),
                        i % 23 == 0 ? 1 + i % 3 : 0,
                        i == 230 ? 1 : 0))
                .toList());
    }

    CompletableFuture<List<NodeSample>> nodeSamples(String name) {
        return CompletableFuture.completedFuture(now.node(name).stream()
                .flatMap(node -> IntStream.range(0, SAMPLES)
                        .mapToObj(i -> new NodeSample(
                                timeOf(i),
                                node.cpuCount(),
                                node.demand() * wave(i, 30),
                                node.memoryTotalBytes(),
                                (long) ((node.memoryTotalBytes() - node.memoryAvailableBytes()) * wave(i, 90)),
                                node.memoryStall() * Math.max(0, 5 * wave(i, 90) - 4))))
                .toList());
    }

    CompletableFuture<EventList> events(Instant since) {
        List<ClusterEvent> events = new ArrayList<>();
        for (int i = MOVES; i > 0; i--) {
            ProcessKey key = cluster.key(0, i % 5);
            boolean automatic = i % 3 != 0;
            boolean refused = i % 11 == 0;
            events.add(new ClusterEvent(
                    at(now.takenAt().minusSeconds(290L * i)),
                    ClusterEvent.Kind.MOVE,
                    key.home(),
                    cluster.name(3 + i % 5),
                    Optional.of(key),
                    GeneratedCluster.command(key),
                    "ada",
                    automatic ? key.home() : "ada@console-1",
                    automatic,
                    automatic ? "leaves a crowded node" : "",
                    refused ? ClusterEvent.Result.REFUSED : ClusterEvent.Result.DONE,
                    refused
                            ? "refused: the target has too little memory"
                            : Formats.result(new MoveResult.Moved(GeneratedCluster.cost(key, cluster.name(3 + i % 5)))),
                    List.of(),
                    "",
                    Optional.empty()));
        }
        for (NodeLoss loss : now.losses()) {
            events.add(new ClusterEvent(
                    at(loss.since()),
                    ClusterEvent.Kind.DEATH,
                    loss.node(),
                    "",
                    Optional.empty(),
                    "",
                    "",
                    "",
                    false,
                    "",
                    ClusterEvent.Result.LOST,
                    loss.node() + " died",
                    List.of(),
                    "",
                    Optional.empty()));
            loss.programs()
                    .forEach(program -> events.add(new ClusterEvent(
                            at(loss.since()),
                            ClusterEvent.Kind.LOSS,
                            loss.node(),
                            "",
                            Optional.of(program.key()),
                            program.command(),
                            program.user(),
                            "",
                            false,
                            "",
                            ClusterEvent.Result.LOST,
                            "lost with " + loss.node(),
                            List.of(),
                            "",
                            Optional.empty())));
        }
        events.add(new ClusterEvent(
                at(now.takenAt().minusSeconds(120)),
                ClusterEvent.Kind.DRAIN,
                cluster.name(GeneratedCluster.DRAINING),
                "",
                Optional.empty(),
                "",
                "",
                "root@node1",
                false,
                "new memory",
                ClusterEvent.Result.DONE,
                "drain ordered",
                List.of(),
                "",
                Optional.empty()));
        events.removeIf(event -> event.time().toInstant().isBefore(since));
        return CompletableFuture.completedFuture(new EventList(events, List.of(), false));
    }

    BalancingHistory balancing() {
        ProcessKey key = cluster.key(0, 1);
        String to = cluster.name(3);
        return new BalancingHistory(
                List.of(new BalancingDecision(
                        "1",
                        now.takenAt().minusSeconds(290),
                        "load",
                        0,
                        GeneratedCluster.command(key),
                        key.toString(),
                        key.home(),
                        to,
                        "leaves a crowded node: " + key.home() + " had 4 busy programs on 2 CPUs, and " + to
                                + " was idle",
                        new PromisedGain(
                                1.9,
                                0.5,
                                List.of(new NodeLoad(key.home(), 4, 0.3), new NodeLoad(to, 0, 0.1)),
                                List.of("marginal cost 4.2 here, 1.31 there")),
                        Optional.of(new BalancingDecision.Outcome(
                                1.96, List.of(new NodeLoad(key.home(), 3, 0.2), new NodeLoad(to, 1, 0.2)))))),
                List.of(new BalancingHistory.Hour(
                        now.takenAt().minusSeconds(600),
                        Map.of(Gain.RUN_TIME_SAVED.word(), 280.0, Gain.PAUSES.word(), 0.4))));
    }

    private static OffsetDateTime at(Instant time) {
        return time.atOffset(ZoneOffset.UTC);
    }

    PastCluster pastAt(Instant time) {
        ClusterSnapshot past =
                cluster.snapshot((int) (Duration.between(now.takenAt(), time).toMillis() / 200));
        return new PastCluster(past, new SampleJobs(past, false).all());
    }
}
