package org.fulcrum.runtime.core.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.DoubleRange;
import net.jqwik.api.domains.Domain;
import net.jqwik.api.domains.DomainContext;
import org.junit.jupiter.api.Test;

@Domain(Clusters.class)
@Domain(DomainContext.Global.class)
class FairSharesTest {
    private static final double TOLERANCE = 1e-9;

    private static Map<String, Double> demands(List<ProcessView> processes) {
        Map<String, Double> demands = new HashMap<>();
        processes.forEach(p -> demands.merge(p.user(), p.cpuDemand(), Double::sum));
        return demands;
    }

    @Test
    void thereAreNoSharesWithoutProcesses() {
        assertEquals(Map.of(), FairShares.shares(4, List.of()));
        assertEquals(Map.of(), FairShares.excess(4, List.of()));
    }

    @Property
    void sharesNeverExceedCoresOrDemand(@ForAll Situation s, @ForAll @DoubleRange(min = 0.5, max = 64) double cores) {
        Map<String, Double> demands = demands(s.processes());
        Map<String, Double> shares = FairShares.shares(cores, s.processes());
        assertEquals(demands.keySet(), shares.keySet());
        assertTrue(shares.values().stream().mapToDouble(d -> d).sum() <= cores + TOLERANCE);
        shares.forEach((user, share) -> assertTrue(share <= demands.getOrDefault(user, 0.0) + TOLERANCE));
    }

    /**
     * Max-min fairness: if a user gets less than demanded, no other user gets more. So no share can grow unless an
     * equal or smaller share shrinks.
     */
    @Property
    void userWithReducedShareGetsAsMuchAsAnyOther(
            @ForAll Situation s, @ForAll @DoubleRange(min = 0.5, max = 64) double cores) {
        Map<String, Double> shares = FairShares.shares(cores, s.processes());
        double maxShare = shares.values().stream().mapToDouble(d -> d).max().orElse(0);
        FairShares.excess(cores, s.processes()).forEach((user, excess) -> {
            assertTrue(excess >= 0);
            assertTrue(excess <= TOLERANCE || shares.getOrDefault(user, 0.0) >= maxShare - TOLERANCE, user);
        });
    }

    @Property
    void noUserExceedsFairShareWhenThereAreEnoughCores(@ForAll Situation s) {
        double totalDemand =
                s.processes().stream().mapToDouble(ProcessView::cpuDemand).sum();
        FairShares.excess(totalDemand + 1, s.processes()).values().forEach(excess -> assertEquals(0, excess));
    }
}
