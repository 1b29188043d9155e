package org.fulcrum.views.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeSample;
import org.fulcrum.views.Samples;
import org.junit.jupiter.api.Test;

class ChartSeriesTest {
    private static NodeSample sample(int secondsAgo, double stall) {
        return new NodeSample(Samples.TAKEN_AT.minusSeconds(secondsAgo), 4, 1, 100, 50, stall);
    }

    private static List<Integer> curveSizes(NodeSample... samples) {
        return ChartSeries.of(
                        List.of(samples),
                        NodeSample::memoryStall,
                        ChartPeriod.covering(Stream.of(samples).map(NodeSample::time), Samples.TAKEN_AT),
                        Samples.TAKEN_AT)
                .curves()
                .stream()
                .map(List::size)
                .toList();
    }

    @Test
    void missingSamplesAndUnknownValuesLeaveGaps() {
        assertEquals(
                List.of(3, 2), curveSizes(sample(90, 0), sample(80, 0), sample(70, 0), sample(20, 0), sample(10, 0)));
        assertEquals(List.of(1, 1), curveSizes(sample(30, 0), sample(20, -1), sample(10, 0)));
        assertEquals(List.of(1, 1), curveSizes(sample(3_000, 0), sample(10, 0)));
    }

    @Test
    void samplesBeforeTheLastHourAreLeftOut() {
        assertEquals(List.of(2), curveSizes(sample(3_610, 0), sample(3_600, 0), sample(3_590, 0)));
    }

    @Test
    void periodFitsTheSamplesAndZoomsAroundThePointer() {
        ChartPeriod all = ChartPeriod.covering(
                Stream.of(sample(240, 0).time(), sample(10, 0).time()), Samples.TAKEN_AT);
        ChartPeriod half = all.zoomed(0.5, 0.25);

        assertEquals(List.of(240_000L, 120_000L), List.of(all.millis(), half.millis()));
        assertEquals(all.timeAt(0.25), half.timeAt(0.25));
        assertEquals(60_000, all.zoomed(0.01, 1).millis());
        assertEquals(all.start(), half.shifted(-5).within(all).start());
        assertEquals(all, half.zoomed(9, 0).within(all));
    }
}
