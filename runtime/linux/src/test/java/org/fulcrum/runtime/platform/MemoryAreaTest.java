package org.fulcrum.runtime.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryAreaTest {
    private static Vma memory(long start, long end) {
        return new Vma(start, end, Vma.READ | Vma.WRITE, false, 0, "00:00", 0, "");
    }

    @Test
    void neighboursWithEqualFlagsFormOneArea() {
        Vma huge = memory(0x5000, 0x6000).withFlags(VmaFlag.HUGE.bit());
        assertEquals(
                List.of(new MemoryArea(0x1000, 0x5000, 0), new MemoryArea(0x5000, 0x6000, VmaFlag.HUGE.bit())),
                MemoryArea.of(List.of(memory(0x1000, 0x3000), memory(0x3000, 0x5000), huge), true, List.of()));
    }

    @Test
    void earlierAreaKeepsItsPagesWhenMemoryAppearsBelowIt() {
        List<MemoryArea> earlier = List.of(new MemoryArea(0x3000, 0x5000, 0));
        List<MemoryArea> areas = MemoryArea.of(List.of(memory(0x1000, 0x3000), memory(0x3000, 0x8000)), true, earlier);
        assertEquals(PageRuns.of(new PageRun(0x3000, 0x5000)), MemoryArea.inheritedPages(areas, earlier));
    }

    @Test
    void programThatUsesTheStagingRangeHasNoArea() {
        Vma inRange = memory(MemoryArea.STAGING_START, MemoryArea.STAGING_START + 0x1000);
        assertEquals(List.of(), MemoryArea.of(List.of(memory(0x1000, 0x3000), inRange), true, List.of()));
    }
}
