package org.fulcrum.runtime.member.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.platform.NodeReading;
import org.junit.jupiter.api.Test;

class RestingTest {
    private final Resting resting = new Resting();

    private static NodeReport withDemand(double demand) {
        return Reports.node("n1")
                .reading(new NodeReading(2, 2000, 1, demand, demand, 1L << 33, 1L << 32, 0, 0, 0, 0))
                .build();
    }

    private List<Boolean> skips(boolean isAwaited) {
        return Stream.generate(() -> resting.skipsMeasurement(isAwaited))
                .limit(3)
                .toList();
    }

    @Test
    void idleNodeSkipsEverySecondMeasurementUnlessItsNewsIsAwaited() {
        resting.note(withDemand(0));

        assertEquals(List.of(true, false, true), skips(false));
        assertEquals(List.of(false, false, false), skips(true));
    }

    @Test
    void nodeWithLoadProgramsOrADrainMeasuresEachTime() {
        for (NodeReport report : List.of(
                withDemand(1),
                Reports.node("n1")
                        .homes(List.of(Reports.home("n1", 100).build()))
                        .build(),
                Reports.node("n1")
                        .availability(NodeAvailability.of(NodeAvailability.State.DRAINING))
                        .build())) {
            resting.note(report);
            assertEquals(List.of(false, false, false), skips(false), report::toString);
        }
    }
}
