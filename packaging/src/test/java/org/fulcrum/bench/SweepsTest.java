package org.fulcrum.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class SweepsTest {
    @Test
    void jobsWithFreeMovesShareTheNodesUntilEachHasItsOwn() {
        assertEquals(20 + 15 + 30, Sweeps.secondsWithFreeMoves(List.of(50.0, 10.0, 20.0, 20.0), 2), 1e-9);
    }
}
