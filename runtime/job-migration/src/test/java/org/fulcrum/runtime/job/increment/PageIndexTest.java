package org.fulcrum.runtime.job.increment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.junit.jupiter.api.Test;

class PageIndexTest {
    private static PageRuns pages(long first, long end) {
        return PageRuns.of(new PageRun(first << 12, end << 12));
    }

    private static PageIndex.Contents file(int pid, PageRuns used) {
        return new PageIndex.Contents(List.of(), List.of(new PageIndex.Pages(pid, used.encoded())));
    }

    @Test
    void aFileNeverOverwritesThePagesThatCountInAnEarlierFile() {
        PageIndex index = new PageIndex(
                List.of(),
                List.of(),
                List.of(),
                List.of(file(2, pages(1, 3)), file(3, pages(7, 9)), file(2, pages(3, 4))),
                List.of());

        assertEquals(pages(1, 4), index.pagesFrom(0, 2));
        assertEquals(pages(3, 4), index.pagesFrom(1, 2));
        assertEquals(PageRuns.NONE, index.pagesFrom(2, 3));
    }
}
