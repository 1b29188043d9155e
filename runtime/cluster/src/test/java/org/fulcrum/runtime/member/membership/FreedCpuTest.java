package org.fulcrum.runtime.member.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.fulcrum.runtime.platform.NodeReading;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FreedCpuTest {
    private static final NodeReading FOUR_CPUS = new NodeReading(4, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0);

    @ParameterizedTest
    @CsvSource({"6, 4, 3, true", "4, 4, 3, false", "6, 6, 5, false", "6, 3.2, 3, false", "6, 0, 0, false"})
    void onlyNewRoomConcernsAnOverloadedNode(double own, double before, double now, boolean expected) {
        assertEquals(
                expected,
                FreedCpu.couldHelp(FOUR_CPUS.withDemand(own), FOUR_CPUS.withDemand(before), FOUR_CPUS.withDemand(now)));
    }
}
