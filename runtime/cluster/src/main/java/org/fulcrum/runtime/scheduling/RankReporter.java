package org.fulcrum.runtime.scheduling;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.mpi.RankOwnership;
import org.fulcrum.runtime.api.mpi.RankSample;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.RequestSender;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.move.Engine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the samples of this node's ranks to their planners, and stores which ranks a planner owns. Thread-safe. */
final class RankReporter {
    /** Max number of samples in one request, which must fit into 64 KB. */
    private static final int MAX_SAMPLES = 16;

    /** Time for which a node gets no samples after it has refused some, as one of an older release does. */
    private static final long RETRY_MILLIS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(RankReporter.class);

    private final BalanceInputs inputs;
    private final RankSampler sampler;
    private final RequestSender requests;
    private final LongSupplier clockMillis;
    private final Map<String, Long> skippedUntil = new ConcurrentHashMap<>();
    private volatile Map<ProcessKey, String> planners = Map.of();
    private List<RankSampler.LocalRank> latestRanks = List.of();
    private boolean wasAutomatic;

    RankReporter(BalanceInputs inputs, Engine engine, RequestSender requests, LongSupplier clockMillis) {
        this.inputs = inputs;
        this.requests = requests;
        this.clockMillis = clockMillis;
        sampler = new RankSampler(inputs, engine, clockMillis);
    }

    synchronized void update(NodeReport own) {
        long now = clockMillis.getAsLong();
        skippedUntil.values().removeIf(until -> until <= now);
        List<RankSampler.LocalRank> ranks = sampler.sample(own, now).stream()
                .filter(rank -> !skippedUntil.containsKey(rank.planner()) && canPlan(rank.planner()))
                .toList();
        boolean isAutomatic = inputs.parameters().get().automation().movesProcesses();
        if (isAutomatic && !wasAutomatic) {
            // Otherwise the rules for single processes would move the ranks before their planner has answered.
            setOwned(latestRanks, new RankOwnership(true, Map.of()));
        }
        wasAutomatic = isAutomatic;
        if (ranks.isEmpty()) {
            return;
        }
        latestRanks = ranks;
        planners = ranks.stream()
                .collect(Collectors.toMap(RankSampler.LocalRank::process, RankSampler.LocalRank::planner, (a, _) -> a));
        // A new rank belongs to its planner until that has answered.
        setOwned(ranks.stream().filter(rank -> rank.sample().isEmpty()).toList(), new RankOwnership(true, Map.of()));
        ranks.stream()
                .filter(rank -> rank.sample().isPresent())
                .collect(Collectors.groupingBy(RankSampler.LocalRank::job))
                .values()
                .forEach(ofJob -> ofJob.stream()
                        .gather(Gatherers.windowFixed(MAX_SAMPLES))
                        .forEach(this::send));
    }

    private boolean canPlan(String node) {
        return NodeViews.reportOf(node, inputs.rows().get())
                .filter(report -> report.site().equals(inputs.site()) && !report.observer())
                .isPresent();
    }

    private void send(List<RankSampler.LocalRank> ranks) {
        String planner = ranks.getFirst().planner();
        List<RankSample> samples =
                ranks.stream().flatMap(rank -> rank.sample().stream()).toList();
        var report = new NodeRequest.ReportRanks(ranks.getFirst().job(), samples);
        CompletableFuture<?> unusedEnd = requests.sendTo(planner, report).whenComplete((answer, failed) -> {
            if (failed != null) {
                LOG.debug("{} has not taken the samples of MPI ranks", planner, failed);
                skippedUntil.put(planner, clockMillis.getAsLong() + RETRY_MILLIS);
            }
            setOwned(ranks, failed == null ? answer : RankOwnership.NONE);
        });
    }

    private void setOwned(List<RankSampler.LocalRank> ranks, RankOwnership answer) {
        boolean automatic = inputs.parameters().get().automation().movesProcesses();
        for (RankSampler.LocalRank rank : ranks) {
            inputs.estimates()
                    .plannedRanks
                    .set(
                            rank.process().toString(),
                            rank.job(),
                            automatic && rank.wantsPlanner() ? answer : RankOwnership.NONE);
        }
    }

    /** Returns the node with the planner of a rank on this node. */
    Optional<String> plannerOf(ProcessKey process) {
        return Optional.ofNullable(planners.get(process));
    }
}
