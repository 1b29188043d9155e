package org.fulcrum.runtime.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Tests the compact form of page ranges. */
class PageRunsTest {
    private static final long PAGE = 4096;

    @Property(tries = 200)
    void rangesInAnyOrderAreDecodedAsTheyWereAdded(
            @ForAll @Size(max = 30) List<@LongRange(min = 0, max = 1L << 34) Long> places,
            @ForAll @IntRange(min = 1, max = 1000) int pages) {
        List<PageRun> runs = places.stream()
                .map(place -> new PageRun(place * 1024 * PAGE, (place * 1024 + pages) * PAGE))
                .toList();
        PageRuns decoded =
                PageRuns.decode(PageRuns.of(runs.toArray(PageRun[]::new)).encoded());
        assertEquals(runs, decoded.stream().toList());
        assertEquals(runs.size(), decoded.count());
        assertEquals(PAGE * pages * runs.size(), decoded.bytes());
    }

    @Property(tries = 500)
    void arbitraryBytesAreRefusedOrGiveOnlyValidRanges(@ForAll @Size(max = 24) byte[] bytes) {
        try {
            assertTrue(PageRuns.decode(bytes).stream().allMatch(run -> run.start() >= 0 && run.length() > 0));
        } catch (IllegalArgumentException refused) {
            assertNotNull(refused.getMessage());
        }
    }

    @Test
    void neighboursBecomeOneRange() {
        assertEquals(
                PageRuns.of(new PageRun(PAGE, 3 * PAGE)),
                PageRuns.of(
                        new PageRun(PAGE, 2 * PAGE), new PageRun(9 * PAGE, 9 * PAGE), new PageRun(2 * PAGE, 3 * PAGE)));
    }

    @Test
    void millionsOfRangesTakeTwoBytesEach() {
        PageRuns.Builder builder = new PageRuns.Builder();
        for (long page = 0; page < 6_000_000; page += 2) {
            builder.add(page * PAGE, (page + 1) * PAGE);
        }
        PageRuns runs = builder.build();
        assertEquals(3_000_000, runs.count());
        assertEquals(6_000_000, runs.encoded().length);
    }

    @Test
    void setOperationsAgreeWithSetsOfPages() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 500; i++) {
            long a = random.nextLong();
            long b = random.nextLong();
            assertEquals(pagesOf(a & ~b), pagesOf(a).minus(pagesOf(b)));
            assertEquals(pagesOf(a & b), pagesOf(a).intersect(pagesOf(b)));
            assertEquals(pagesOf(a | b), pagesOf(a).plus(pagesOf(b)));
        }
    }

    private static PageRuns pagesOf(long bits) {
        PageRuns.Builder pages = new PageRuns.Builder();
        BitSet.valueOf(new long[] {bits}).stream().forEach(page -> pages.add((page + 1L) << 12, (page + 2L) << 12));
        return pages.build();
    }
}
