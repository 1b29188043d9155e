package org.fulcrum.runtime.job.copy;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Test;

class CommonPagesTest {
    /** Returns a process whose pages lie in these frames. 0 means a page that it shares with nobody. */
    private static CommonPages.Frames process(long... frames) {
        return (address, window) -> Arrays.setAll(
                window, i -> address / PAGE_BYTES + i < frames.length ? frames[(int) (address / PAGE_BYTES + i)] : 0);
    }

    private static List<List<Long>> numbers(List<PageRuns> processes) {
        return processes.stream()
                .map(runs -> StreamSupport.stream(runs.spliterator(), false)
                        .flatMap(run -> LongStream.range(run.start() / PAGE_BYTES, run.end() / PAGE_BYTES)
                                .boxed())
                        .toList())
                .toList();
    }

    private static PageRuns firstPages(int count) {
        PageRuns.Builder pages = new PageRuns.Builder();
        pages.add(0, (long) count * PAGE_BYTES);
        return pages.build();
    }

    @Test
    void pageThatOnlyTheChildrenStillShareIsReadFromOneOfThem() {
        CommonPages common =
                CommonPages.of(List.of(process(7, 0, 9, 0), process(7, 8, 0, 0), process(7, 8, 9, 0)), firstPages(4));

        assertEquals(List.of(List.of(0L, 2L), List.of(0L, 1L), List.of(0L, 1L, 2L)), numbers(common.users()));
        assertEquals(List.of(List.of(0L, 2L), List.of(1L), List.of()), numbers(common.sources()));
    }

    @Test
    void allUsersOfAPageHaveTheFrameOfItsSource() {
        Random random = new Random(TestRun.seed());
        int pages = 2 * CommonPages.WINDOW_PAGES + 5;
        List<long[]> frames = Stream.generate(() -> random.longs(pages, 0, 4).toArray())
                .limit(5)
                .toList();

        CommonPages common =
                CommonPages.of(frames.stream().map(CommonPagesTest::process).toList(), firstPages(pages));

        Map<Long, Long> sent = new HashMap<>();
        for (int i = 0; i < frames.size(); i++) {
            for (long page : numbers(common.sources()).get(i)) {
                assertNull(sent.put(page, frames.get(i)[(int) page]), "a page travels once");
            }
        }
        assertTrue(sent.size() > pages / 2);
        for (int i = 0; i < frames.size(); i++) {
            for (long page : numbers(common.users()).get(i)) {
                assertEquals(frames.get(i)[(int) page], sent.get(page));
            }
        }
    }
}
