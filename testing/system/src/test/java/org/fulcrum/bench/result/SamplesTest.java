package org.fulcrum.bench.result;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SamplesTest {
    private static Optional<Samples.Interval> intervalOfRanks(int count) {
        return new Samples(IntStream.rangeClosed(1, count).asDoubleStream().toArray()).confidenceInterval();
    }

    @Test
    void fiveSamplesHaveNoConfidenceInterval() {
        assertEquals(Optional.empty(), intervalOfRanks(5));
    }

    @Test
    void confidenceIntervalHasTheRanksOfTheSignTest() {
        assertEquals(Optional.of(new Samples.Interval(1, 6)), intervalOfRanks(6));
        assertEquals(Optional.of(new Samples.Interval(6, 15)), intervalOfRanks(20));
        assertEquals(Optional.of(new Samples.Interval(40, 61)), intervalOfRanks(100));
        assertEquals(Optional.of(new Samples.Interval(956, 1045)), intervalOfRanks(2000));
    }
}
