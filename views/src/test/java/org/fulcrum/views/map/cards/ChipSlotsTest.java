package org.fulcrum.views.map.cards;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.views.map.cards.ChipSlots.Freedom;
import org.junit.jupiter.api.Test;

class ChipSlotsTest {
    private final ChipSlots slots = new ChipSlots();

    @Test
    void aProgramGetsAChipWhenItIsFiveSecondsOld() {
        slots.update(List.of(aged(7, 4_999)), key -> false, Freedom.ANY, 0);
        assertEquals("", shown());
        slots.update(List.of(aged(7, 5_000)), key -> false, Freedom.ANY, 1);
        assertEquals("7", shown());
    }

    @Test
    void aGapStaysUntilFiveSecondsAfterTheLastChange() {
        update(Freedom.ANY, 0, 1, 2, 3);
        update(Freedom.ANY, 1_000, 1, 3);
        update(Freedom.ANY, 5_999, 1, 3);
        assertEquals("1 - 3", shown());
        update(Freedom.ANY, 6_000, 1, 3);
        assertEquals("1 3", shown());
    }

    @Test
    void firstReportOfJobsLeavesNoGaps() {
        update(Freedom.ANY, 0, 1, 2, 3);
        update(Freedom.REARRANGE, 1, 1, 3);
        assertEquals("1 3", shown());
    }

    @Test
    void aNewProgramFillsAGap() {
        update(Freedom.ANY, 0, 1, 2, 3);
        update(Freedom.ANY, 1, 1, 3, 4);
        assertEquals("1 4 3", shown());
    }

    @Test
    void aCardUnderThePointerKeepsItsGaps() {
        update(Freedom.ANY, 0, 1, 2);
        update(Freedom.HELD, 1, 1, 2, 3);
        update(Freedom.HELD, 2, 2, 3);
        update(Freedom.HELD, 60_000, 2, 3);
        assertEquals("- 2 3", shown());
    }

    @Test
    void nothingChangesDuringADrag() {
        update(Freedom.ANY, 0, 1, 2);
        update(Freedom.FROZEN, 60_000, 2, 3);
        assertEquals("1 2", shown());
    }

    @Test
    void aFullCardMakesRoomOnlyForAProgramThatTheUserHasMoved() {
        List<ProcessSnapshot> many =
                IntStream.rangeClosed(1, 40).mapToObj(pid -> aged(pid, 60_000)).toList();
        slots.update(many, key -> false, Freedom.ANY, 0);
        assertEquals("1 2 3 4 5 6 7 8", shown());
        slots.update(many, key -> key.pid() == 30, Freedom.ANY, 1);
        assertEquals("1 2 3 4 5 6 7 30", shown());
    }

    private void update(Freedom freedom, long nowMillis, int... pids) {
        slots.update(IntStream.of(pids).mapToObj(pid -> aged(pid, 60_000)).toList(), key -> false, freedom, nowMillis);
    }

    private String shown() {
        return slots.slots().stream()
                .map(slot -> slot.map(program -> Integer.toString(program.key().pid()))
                        .orElse("-"))
                .collect(Collectors.joining(" "));
    }

    private static ProcessSnapshot aged(int pid, long aliveMillis) {
        return new ProcessSnapshot(
                new ProcessKey("n1", pid),
                "n1",
                Residency.AT_HOME,
                0,
                "ada",
                "cc",
                1,
                99,
                1,
                1,
                1 << 20,
                aliveMillis,
                0,
                0,
                CallTraffic.NONE,
                0,
                Optional.empty(),
                Optional.empty(),
                ProcessTerms.DEFAULT);
    }
}
