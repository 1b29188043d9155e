package org.fulcrum.runtime.slurm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.junit.jupiter.api.Test;

class FreeRoomTest {
    private static FreeRoom room(String fields) {
        BitSet online = new BitSet();
        online.set(0, 128);
        return FreeRoom.of(
                Optional.of(SlurmNode.parse(fields + " CPUTot=128 RealMemory=1000 State=MIXED")), List.of(), online);
    }

    @Test
    void allocationWithoutAProcessCounts() {
        FreeRoom room = room("CPUAlloc=124 AllocMem=900");

        assertEquals("{124, 125, 126, 127}", room.processors().toString());
        assertEquals(Optional.empty(), room.refusal(new FreeRoom.Load(4.2, 100 << 20)));
        assertTrue(room.refusal(new FreeRoom.Load(5, 0)).isPresent());
        assertTrue(room.refusal(new FreeRoom.Load(1, 101 << 20)).isPresent());
    }

    @Test
    void guestsShareTheProcessorsOfAnIdleNode() {
        assertEquals(Optional.empty(), room("CPUAlloc=0").refusal(new FreeRoom.Load(200, 0)));
    }

    @Test
    void nodeOfOneUserTakesNoGuests() {
        assertTrue(
                room("CPUAlloc=1 Owner=ann(1000)").refusal(FreeRoom.Load.NONE).isPresent());
    }

    @Test
    void jobsGetDifferentProcessors() {
        FreeRoom room = room("CPUAlloc=0");

        assertEquals(4, room.share(4, "11").cardinality());
        assertFalse(room.share(4, "11").intersects(room.share(4, "12")));
    }

    @Test
    void usageKeepsOtherWordsOfTheComment() {
        String comment = new AwayUsage(12, 3 << 20).toComment("checked fulcrum:away-cpu=1s,away-mem=1M");

        assertEquals("checked fulcrum:away-cpu=12s,away-mem=3M", comment);
        assertEquals(new AwayUsage(12, 3 << 20), AwayUsage.inComment(comment));
    }
}
