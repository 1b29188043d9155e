package org.fulcrum.views;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.ClusterSample;
import org.fulcrum.runtime.api.EventList;
import org.fulcrum.runtime.api.NodeSample;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PastCluster;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.balancing.BalancingHistory;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.runtime.api.request.Request;

/** An archive for tests. Answers requests for events at once; the test answers requests for samples. */
public final class ScriptedArchive implements Archive {
    /** The stored events, oldest first. */
    public final List<ClusterEvent> events = new CopyOnWriteArrayList<>();

    /** Nodes that do not answer. Their events are missing from answers. */
    public final List<String> silentNodes = new CopyOnWriteArrayList<>();

    public final List<Instant> eventRequests = new CopyOnWriteArrayList<>();
    public final List<CompletableFuture<List<NodeSample>>> sampleRequests = new CopyOnWriteArrayList<>();
    public volatile BalancingHistory history = BalancingHistory.NONE;
    public volatile boolean unreachable;

    /** Returns a move that n1 has decided, some seconds before {@link Samples#TAKEN_AT}. */
    public static ClusterEvent move(long secondsAgo, int pid, String to) {
        return new ClusterEvent(
                Samples.TAKEN_AT.minusSeconds(secondsAgo).atOffset(ZoneOffset.UTC),
                ClusterEvent.Kind.MOVE,
                "n1",
                to,
                Optional.of(new ProcessKey("n1", pid)),
                "/usr/bin/python3 /home/ada/simulate.py --steps 5",
                "ada",
                "n1",
                true,
                "leaves a crowded node",
                ClusterEvent.Result.DONE,
                "moved from n1 to " + to,
                List.of(),
                "",
                Optional.empty());
    }

    /** Returns the death of a node, some seconds before {@link Samples#TAKEN_AT}. */
    public static ClusterEvent death(long secondsAgo, String node) {
        return new ClusterEvent(
                Samples.TAKEN_AT.minusSeconds(secondsAgo).atOffset(ZoneOffset.UTC),
                ClusterEvent.Kind.DEATH,
                node,
                "",
                Optional.empty(),
                "",
                "",
                "",
                false,
                "",
                ClusterEvent.Result.LOST,
                node + " went silent",
                List.of(),
                "",
                Optional.empty());
    }

    @Override
    public CompletableFuture<EventList> events(Instant since) {
        eventRequests.add(since);
        if (unreachable) {
            return CompletableFuture.failedFuture(new OperatorException("unreachable", "no node answers"));
        }
        List<ClusterEvent> answer = events.stream()
                .filter(event -> !event.time().toInstant().isBefore(since) && !silentNodes.contains(event.node()))
                .toList();
        return CompletableFuture.completedFuture(new EventList(answer, silentNodes, false));
    }

    @Override
    public CompletableFuture<List<NodeSample>> nodeSamples(String node) {
        CompletableFuture<List<NodeSample>> request = new CompletableFuture<>();
        sampleRequests.add(request);
        return request;
    }

    @Override
    public CompletableFuture<List<ClusterSample>> clusterSamples() {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<BalancingHistory> balancing() {
        return CompletableFuture.completedFuture(history);
    }

    @Override
    public CompletableFuture<PastCluster> pastAt(Instant time) {
        return CompletableFuture.completedFuture(new PastCluster(Samples.cluster(), List.of()));
    }

    @Override
    public <R> CompletableFuture<R> send(Optional<String> node, Request<R> request) {
        throw new UnsupportedOperationException(request.toString());
    }
}
