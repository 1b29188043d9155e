package org.fulcrum.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class SweepsTest {
    @Test
    void bestTimeIsLimitedByTheScriptsByTheLongestJobOrByAllNodes() {
        assertEquals(0.6, Sweeps.bestShare(List.of(30.0, 30.0), List.of(20.0, 20.0), 3), 1e-9);
        assertEquals(0.7, Sweeps.bestShare(List.of(10.0), List.of(70.0, 20.0), 3), 1e-9);
        assertEquals(0.5, Sweeps.bestShare(List.of(20.0), List.of(40.0, 40.0), 2), 1e-9);
    }
}
