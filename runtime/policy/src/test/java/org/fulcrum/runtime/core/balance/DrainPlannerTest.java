package org.fulcrum.runtime.core.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.domains.Domain;
import org.junit.jupiter.api.Test;

@Domain(Clusters.class)
class DrainPlannerTest {
    private static final long GB = 1_000_000_000;

    private static KnownNode idle(String name, double cores) {
        return new KnownNode(Clusters.node(name, cores, 1, 0, 8 * GB, 0), 100, 400e6);
    }

    private static Situation draining(int processes, KnownNode... candidates) {
        List<ProcessView> all = IntStream.range(0, processes)
                .mapToObj(i -> Clusters.process("here:" + i, "here", ProcessClass.NORMAL, 1, 400_000_000, 10))
                .toList();
        NodeView self =
                Clusters.withAvailability(Clusters.node("here", 4, 1, processes, 8 * GB, GB), Availability.DRAINING);
        return new Situation(self, all, List.of(candidates), 0, SiteRules.NO_PARTNERS, 0);
    }

    @Test
    void drainSpreadsProcessesEvenlyAndEstimatesBytesAndTime() {
        DrainSteps plan = DrainPlanner.of(draining(6, idle("b", 4), idle("c", 4), idle("d", 4)), Parameters.DEFAULT);
        assertTrue(plan.staying().isEmpty());
        assertEquals(2_400_000_000L, plan.bytes());
        assertEquals(6.09, plan.seconds(), 0.01);
        assertEquals(
                List.of(2L, 2L, 2L),
                plan.steps().stream()
                        .collect(Collectors.groupingBy(Decision::to, Collectors.counting()))
                        .values()
                        .stream()
                        .toList());
    }

    @Test
    void drainUsesSecondNodeEvenIfFirstIsMuchLarger() {
        DrainSteps plan = DrainPlanner.of(draining(2, idle("large", 64), idle("small", 1)), Parameters.DEFAULT);
        assertEquals(
                List.of("large", "small"),
                plan.steps().stream().map(Decision::to).toList());
    }

    @Test
    void unmovableProcessesStayWithReason() {
        List<ProcessView> all = List.of(
                new ProcessView(
                        "here:1", "here", "a", "u", ProcessClass.NORMAL, 1, GB, 0, 1, 1, "device memory", false),
                Clusters.process("here:2", "here", ProcessClass.NORMAL, 1, 20 * GB, 1));
        Situation s = new Situation(
                Clusters.node("here", 4, 1, 2, 64 * GB, 21 * GB),
                all,
                List.of(idle("b", 4)),
                0,
                SiteRules.NO_PARTNERS,
                0);
        DrainSteps plan = DrainPlanner.of(s, Parameters.DEFAULT);
        assertEquals(2, plan.staying().size());
        assertTrue(plan.staying().stream().anyMatch(stay -> stay.why().equals("device memory")));
        assertTrue(plan.staying().stream().anyMatch(stay -> stay.why().contains("18.6 GiB")));
    }

    @Property
    void everyProcessMovesOnceOrStaysWithReason(@ForAll Situation s) {
        DrainSteps plan = DrainPlanner.of(s, Parameters.DEFAULT);
        assertEquals(s.processes().size(), plan.steps().size() + plan.staying().size());
        plan.staying().forEach(stay -> assertTrue(!stay.why().isEmpty()));
    }

    /** A running drain plans again whenever a move has ended. */
    @Test
    void lastProcessAvoidsTheOnlyTargetOfEarlierPlans() {
        Situation last = draining(1, idle("large", 64), idle("small", 1));
        for (String earlier : List.of("large", "small")) {
            DrainSteps plan = DrainPlanner.of(last, Parameters.DEFAULT, Map.of(), Set.of(earlier));
            assertEquals(
                    earlier.equals("large") ? "small" : "large",
                    plan.steps().getFirst().to());
        }
    }
}
