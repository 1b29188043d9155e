package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Feeds the CPU time and the number of reads and writes of a new program. */
class LoadingDetectorTest {
    private final LoadingDetector start = new LoadingDetector();

    @Test
    void startIsOverWhenTheProgramOnlyComputes() {
        assertFalse(start.isOver(100, 200, false));
        assertFalse(start.isOver(300, 500, false));
        assertFalse(start.isOver(350, 501, false));
        assertTrue(start.isOver(400, 502, false));
    }

    @Test
    void programThatAlwaysReadsHasStartedAfterOneSecond() {
        assertFalse(start.isOver(990, 1000, false));
        assertTrue(start.isOver(1000, 2000, false));
    }

    @Test
    void programWithChildrenMustComputeForLonger() {
        assertFalse(start.isOver(150, 0, true));
        assertTrue(start.isOver(200, 0, true));
    }
}
