package org.fulcrum.runtime.member.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.platform.ProcessReading;
import org.junit.jupiter.api.Test;

class DepartedDemandTest {
    private static final long SECOND = 1_000_000_000;
    private static final double TOLERANCE = 1e-9;

    private final DepartedDemand departedDemand = new DepartedDemand();

    private static ProcessReading reading(double demand, long aliveMillis) {
        return new ProcessReading(0, "", 1, 100, demand, 1, 0, aliveMillis);
    }

    @Test
    void runningProcessIsNotCountedAsDeparted() {
        departedDemand.store(Map.of(7, reading(1, 60_000)), 0);
        assertEquals(0, departedDemand.demand(Set.of(7, 8), SECOND / 2), TOLERANCE);
    }

    @Test
    void justEndedProcessCountsWithItsFullDemand() {
        departedDemand.store(Map.of(7, reading(2, 60_000), 8, reading(1, 60_000)), 0);
        assertEquals(2, departedDemand.demand(Set.of(8), SECOND / 2), TOLERANCE);
        assertEquals(3, departedDemand.demand(Set.of(), SECOND / 2), TOLERANCE);
    }

    @Test
    void departedDemandShrinksToZeroWithLaterReadings() {
        departedDemand.store(Map.of(7, reading(1, 60_000)), 0);
        assertEquals(1, departedDemand.demand(Set.of(), 0), TOLERANCE);
        departedDemand.store(Map.of(), SECOND);
        assertEquals(2.5 / 3.5, departedDemand.demand(Set.of(), SECOND), TOLERANCE);
        departedDemand.store(Map.of(), 4 * SECOND);
        assertEquals(0, departedDemand.demand(Set.of(), 4 * SECOND), TOLERANCE);
    }

    @Test
    void shortLivedProcessCountsInProportionToItsLifetime() {
        departedDemand.store(Map.of(7, reading(1, 700)), 0);
        assertEquals(0.2, departedDemand.demand(Set.of(), 0), TOLERANCE);
    }

    @Test
    void processWithReusedPidIsNotCountedAsDeparted() {
        departedDemand.store(Map.of(7, reading(1, 60_000)), 0);
        assertEquals(1, departedDemand.demand(Set.of(), 0), TOLERANCE);
        departedDemand.store(Map.of(7, reading(1, 100)), SECOND);
        assertEquals(0, departedDemand.demand(Set.of(7), SECOND), TOLERANCE);
    }
}
