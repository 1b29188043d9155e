package org.fulcrum.runtime.core.precopy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CheckpointPlannerTest {
    private static final long GIB = 1L << 30;

    private final CheckpointPlanner planner = new CheckpointPlanner();

    private List<Boolean> rounds(long memoryBytes, long... rests) {
        assertTrue(planner.begin(memoryBytes));
        return LongStream.of(rests)
                .mapToObj(rest -> planner.beginRound(memoryBytes - rest, rest))
                .toList();
    }

    @Test
    void roundsEndWhenTheRestFitsIntoThePause() {
        assertEquals(List.of(true, true, false), rounds(8 * GIB, 8 * GIB, GIB, CheckpointPlanner.PAUSE_BYTES));
        assertTrue(planner.keepsTracking());
    }

    @Test
    void memoryThatChangesAllTheTimeIsWrittenOncePerLaterCheckpoint() {
        assertEquals(List.of(true, true, false), rounds(10 * GIB, 10 * GIB, GIB, GIB));
        assertEquals(List.of(false), rounds(10 * GIB, GIB));
        assertTrue(planner.keepsTracking());
    }

    @Test
    void jobThatOutrunsTheRoundsIsLeftAloneForAWhile() {
        assertEquals(List.of(true, false), rounds(GIB, GIB, GIB));
        assertFalse(planner.keepsTracking());
        for (int i = 1; i < CheckpointPlanner.FINDINGS_LIFETIME; i++) {
            assertFalse(planner.begin(GIB));
        }
        assertTrue(planner.begin(GIB));
    }

    @Test
    void memoryThatAStartingJobFillsIsNotHot() {
        assertTrue(planner.begin(GIB));
        assertTrue(planner.beginRound(0, GIB));
        assertTrue(planner.beginRound(GIB, 3 * GIB));
        assertFalse(planner.beginRound(4 * GIB, 0));
        assertTrue(planner.keepsTracking());
    }

    @Test
    void roundsEndForAJobThatFreesAndAllocatesTheSameAmount() {
        assertTrue(planner.begin(GIB));
        assertTrue(planner.beginRound(0, GIB));
        assertFalse(planner.beginRound(0, GIB));
    }

    @Test
    void bufferedRoundLeavesRoomForThePause() {
        assertFalse(planner.isWorthBufferedRound(CheckpointPlanner.PAUSE_BYTES, GIB));
        assertTrue(planner.isWorthBufferedRound(GIB / 2, GIB));
        assertFalse(planner.isWorthBufferedRound(GIB / 2 + 1, GIB));
    }

    @Test
    void slowDiskDoesNotEndTheRoundsOfLaterCheckpoints() {
        assertEquals(List.of(true, false), rounds(GIB / 2, GIB / 2, GIB / 2));
        planner.endBufferedRound(GIB / 2, GIB / 16);
        assertEquals(List.of(true), rounds(GIB / 2, GIB / 2));
    }

    @Test
    void jobThatOutrunsABufferedRoundGetsNoneForAWhile() {
        planner.endBufferedRound(GIB / 2, GIB / 2);
        for (int i = 1; i <= CheckpointPlanner.FINDINGS_LIFETIME; i++) {
            assertFalse(planner.isWorthBufferedRound(GIB / 2, GIB));
            assertTrue(planner.begin(8 * GIB));
        }
        assertTrue(planner.isWorthBufferedRound(GIB / 2, GIB));
    }

    @Test
    void jobThatChangesMostBetweenCheckpointsIsTrackedOnlyForRounds() {
        assertTrue(planner.begin(GIB));
        planner.noteChanges(GIB, GIB / 4);
        assertFalse(planner.keepsTracking());
        assertEquals(List.of(true, false), rounds(GIB, GIB, 0));
        assertFalse(planner.begin(CheckpointPlanner.PAUSE_BYTES));
    }
}
