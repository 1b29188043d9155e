package org.fulcrum.runtime.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads the flags of mappings from the kernel's letters, and sets flags with madvise(2). */
class VmaFlagTest {
    private static final int DONTFORK = 10;
    private static final int DOFORK = 11;
    private static final int HUGEPAGE = 14;
    private static final int NOHUGEPAGE = 15;
    private static final int WIPEONFORK = 18;

    @Test
    void flagsAreReadFromKernelLetters() {
        int bits = VmaFlag.bits(" rd wr mr mw me lo dc ac wf nh ");
        assertEquals(
                VmaFlag.LOCKED.bit() | VmaFlag.NOT_FORKED.bit() | VmaFlag.WIPED_ON_FORK.bit() | VmaFlag.NOT_HUGE.bit(),
                bits);
        assertEquals(0, VmaFlag.bits(" rd ex mr mw me sd"));
    }

    @Test
    void adviceRemovesUnwantedFlagsFirst() {
        int now = VmaFlag.NOT_FORKED.bit() | VmaFlag.HUGE.bit() | VmaFlag.LOCKED.bit();
        int wanted = VmaFlag.WIPED_ON_FORK.bit() | VmaFlag.NOT_HUGE.bit();
        assertEquals(List.of(DOFORK, WIPEONFORK, NOHUGEPAGE), VmaFlag.advice(now, wanted));
        assertEquals(List.of(DONTFORK, HUGEPAGE), VmaFlag.advice(0, now));
        assertEquals(List.of(), VmaFlag.advice(now, now));
    }

    @Test
    void adjacentMappingsWithDifferentFlagsStaySeparate() {
        Vma plain = new Vma(0x1000, 0x2000, 3, false, 0, "00:00", 0, "");
        Vma locked = new Vma(0x2000, 0x3000, 3, false, 0, "00:00", 0, "").withFlags(VmaFlag.LOCKED.bit());
        assertEquals(2, MappingDiff.plan(List.of(), List.of(plain, locked)).size());
    }

    @Test
    void ordinaryMappingIsReplacedByMappingThatGrows() {
        Vma plain = new Vma(0x1000, 0x2000, 3, false, 0, "00:00", 0, "");
        Vma growing = plain.withFlags(VmaFlag.GROWS_DOWN.bit());
        assertTrue(growing.stack());
        assertEquals(
                MappingDiff.Action.MAP,
                MappingDiff.plan(List.of(plain), List.of(growing)).getFirst().action());
    }
}
