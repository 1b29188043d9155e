package org.fulcrum.runtime.linux.pages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;
import org.junit.jupiter.api.Test;

/** Tests where guard pages split a mapping. */
class GuardPagesTest {
    private static final Vma MEMORY = new Vma(0x10000, 0x20000, 3, false, 0, "00:00", 0, "");

    private static Vma guard(long start, long end) {
        return MEMORY.slice(start, end).withFlags(VmaFlag.GUARD.bit());
    }

    @Test
    void guardPageAtStartOfStackIsSplitOff() {
        assertEquals(
                List.of(guard(0x10000, 0x11000), MEMORY.slice(0x11000, 0x20000)),
                GuardPages.split(MEMORY, List.of(new PageRun(0x10000, 0x11000))));
    }

    @Test
    void guardPagesInMiddleAndAcrossEndSplitMapping() {
        List<PageRun> guards =
                List.of(new PageRun(0x1000, 0x2000), new PageRun(0x14000, 0x15000), new PageRun(0x1f000, 0x30000));
        assertEquals(
                List.of(
                        MEMORY.slice(0x10000, 0x14000),
                        guard(0x14000, 0x15000),
                        MEMORY.slice(0x15000, 0x1f000),
                        guard(0x1f000, 0x20000)),
                GuardPages.split(MEMORY, guards));
        assertEquals(List.of(MEMORY), GuardPages.split(MEMORY, List.of()));
    }
}
