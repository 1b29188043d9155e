package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.Page.HUGE_PAGE_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.runtime.linux.proc.MappingLines;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.Vma;
import org.junit.jupiter.api.Test;

/** Tests which blocks of 2 MiB get a small page before the pages of a move arrive. */
class HugePagesTest {
    private static final long BLOCK = HUGE_PAGE_BYTES;
    private static final long PAGE = 4096;

    @Test
    void onlyPartlyFilledBlocksInsideMappingGetSmallPage() {
        Vma heap = MappingLines.parse("201000-1000000 rw-p 00000000 00:00 0 ");
        PageRuns runs = PageRuns.of(
                new PageRun(BLOCK + PAGE, BLOCK + 2 * PAGE), // the mapping has only a part of this block
                new PageRun(2 * BLOCK + PAGE, 2 * BLOCK + 2 * PAGE),
                new PageRun(2 * BLOCK + 4 * PAGE, 5 * BLOCK + PAGE),
                new PageRun(6 * BLOCK, 7 * BLOCK),
                new PageRun(9 * BLOCK, 9 * BLOCK + PAGE));
        assertEquals(List.of(2 * BLOCK + PAGE, 5 * BLOCK), HugePages.firstPagesOfSparseBlocks(runs, List.of(heap)));
    }
}
