package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.mpi.MpiJobId;
import org.fulcrum.runtime.api.mpi.RankOwnership;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.balance.ProcessClass;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.balance.SiteRules;
import org.fulcrum.runtime.core.balance.Situation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpeedHoldsTest {
    private static final long GB = 1_000_000_000;

    private final PeerEstimates estimates = new PeerEstimates(() -> 0);

    /** Returns the processes that leave a node with one core and two processes, of which the older one is held. */
    private List<String> leaving(double demand, long heldBytes) {
        estimates.addSpeedHold("held", "a person has placed it");
        return leaving(64 * GB, process("held", demand, heldBytes, 900), process("free", demand, 1_000, 90));
    }

    private List<String> leaving(long bytesOfTarget, ProcessView... processes) {
        KnownNode idle = new KnownNode(
                new NodeView("idle", "a", 1, 1, 0, 0, bytesOfTarget, 0, 0, 0, Availability.OPEN), 500, 400e6);
        double demand = Stream.of(processes).mapToDouble(ProcessView::cpuDemand).sum();
        long bytes = Stream.of(processes).mapToLong(ProcessView::bytes).sum();
        NodeView here = new NodeView("here", "a", 1, 1, demand, 0, GB, bytes, 0, 0, Availability.OPEN);
        return SpeedHolds.decide(
                        new Situation(here, List.of(processes), List.of(idle), 0, SiteRules.NO_PARTNERS, 0),
                        Parameters.DEFAULT,
                        estimates)
                .stream()
                .map(Decision::process)
                .toList();
    }

    private void plan(Map<String, Double> costs) {
        MpiJobId job = new MpiJobId("here:1:1", 1000, costs.size());
        costs.keySet().forEach(rank -> estimates.plannedRanks.set(rank, job, new RankOwnership(true, costs)));
    }

    private static ProcessView process(String id, double demand, long bytes, double workedSeconds) {
        return new ProcessView(
                id, "here", "a", "u", ProcessClass.NORMAL, demand, bytes, 0, workedSeconds, 60_000, "", true);
    }

    @Test
    void anotherProcessLeavesACrowdedNode() {
        assertEquals(List.of("free"), leaving(1, 1_000));
    }

    @Test
    void heldProcessLeavesANodeWithoutMemory() {
        assertTrue(leaving(0.5, GB - 1_000).contains("held"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    void plannerChoosesTheRankThatLeavesANodeWithoutMemory(String cheapest) {
        List<String> ranks = List.of("a", "b", "c");
        plan(ranks.stream().collect(Collectors.toMap(rank -> rank, rank -> rank.equals(cheapest) ? 1.0 : 2.0)));
        ProcessView[] processes =
                ranks.stream().map(rank -> process(rank, 0.3, GB / 3, 90)).toArray(ProcessView[]::new);
        assertEquals(List.of(cheapest), leaving(64 * GB, processes));
    }

    @Test
    void anotherRankLeavesIfTheChosenOneFitsNowhere() {
        plan(Map.of("large", 1.0, "small", 2.0));
        assertEquals(
                List.of("small"),
                leaving(GB / 2, process("large", 0.3, GB * 8 / 10, 90), process("small", 0.3, GB * 2 / 10, 90)));
    }
}
