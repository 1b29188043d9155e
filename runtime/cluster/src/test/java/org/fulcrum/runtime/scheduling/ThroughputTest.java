package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.fulcrum.runtime.api.MoveCost;
import org.junit.jupiter.api.Test;

class ThroughputTest {
    private static final long LARGE_MOVE_BYTES = 1_000_000_000;

    private final Throughput throughput = new Throughput();

    private static MoveCost move(String to, long bytes, double millis) {
        return new MoveCost("n1", to, bytes, millis, millis);
    }

    @Test
    void largeLiveMoveIsMeasured() {
        throughput.addMeasurement(new MoveCost("n1", "n2", 1_000_000_000, 10_060, 30));
        assertEquals(1e8, throughput.to("n2"), 1);
    }

    @Test
    void throughputIsTheAverageOfMeasuredMovesPerNode() {
        assertEquals(Throughput.ASSUMED_BYTES_PER_SECOND, throughput.to("n2"));
        throughput.addMeasurement(move("n2", LARGE_MOVE_BYTES, 10_060));
        assertEquals(1e8, throughput.to("n2"), 1);
        assertEquals(Throughput.ASSUMED_BYTES_PER_SECOND, throughput.to("n3"), "each node has its own value");
        throughput.addMeasurement(move("n2", LARGE_MOVE_BYTES, 1_060));
        assertTrue(throughput.to("n2") > 2e8 && throughput.to("n2") < 9e8, "one move changes the average only partly");
    }

    @Test
    void smallMovesAreNotMeasured() {
        throughput.addMeasurement(move("n2", Throughput.MIN_BYTES - 1, 60));
        assertEquals(Throughput.ASSUMED_BYTES_PER_SECOND, throughput.to("n2"));
    }

    @Test
    void leastRecentlyUsedNodeIsRemovedAtTheLimit() {
        throughput.addMeasurement(move("first", LARGE_MOVE_BYTES, 10_060));
        for (int i = 0; i < Throughput.MAX_NODES; i++) {
            throughput.addMeasurement(move("n" + i, LARGE_MOVE_BYTES, 2_060));
        }
        assertEquals(Throughput.ASSUMED_BYTES_PER_SECOND, throughput.to("first"));
        assertEquals(5e8, throughput.to("n0"), 1);
    }

    @Test
    void moveThatWasSlowBeforeTheFreezeIsNotMeasured() {
        throughput.addMeasurement(new MoveCost("n1", "n2", 23_000_000, 2_100, 1_200));
        assertEquals(Throughput.ASSUMED_BYTES_PER_SECOND, throughput.to("n2"));
    }
}
