package org.fulcrum.runtime.job.increment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.junit.jupiter.api.Test;

class PageFilesTest {
    private static final int PID = 7;
    private static final int PAGES = 400;

    /** A page of this test stands for this many bytes, so that the spare room does not hide the limits. */
    private static final long UNIT = 1 << 20;

    private static PageRuns runsOf(BitSet pages) {
        PageRuns.Builder runs = new PageRuns.Builder();
        pages.stream().forEach(page -> runs.add(page * UNIT, (page + 1) * UNIT));
        return runs.build();
    }

    private static IntStream pagesOf(PageRuns runs) {
        return runs.stream().flatMapToInt(run -> IntStream.range((int) (run.start() / UNIT), (int) (run.end() / UNIT)));
    }

    @Property(tries = 10)
    void eachCheckpointHasTheLatestVersionOfEachPageInBoundedRoom(
            @ForAll long seed, @ForAll @IntRange(min = 1, max = 200) int maxChanges) {
        Random random = new Random(seed);
        PageFiles files = new PageFiles();
        long[] latestFile = new long[PAGES];
        BitSet existing = new BitSet();
        BitSet current = new BitSet();
        existing.set(0, PAGES);
        for (long number = 1; number <= 60; number++) {
            random.ints(random.nextInt(maxChanges), 0, PAGES).forEach(current::clear);
            existing.flip(random.nextInt(PAGES));
            current.and(existing);
            files.retainPages(Map.of(PID, runsOf(current)));
            files.compact((_, lost) -> pagesOf(lost).forEach(current::clear));
            BitSet written = (BitSet) existing.clone();
            written.andNot(current);
            current.or(written);
            if (!written.isEmpty()) {
                files.addPages(PID, runsOf(written));
            }
            StoredJob.PageFile file = new StoredJob.PageFile(
                    number, new StoredJob.Seal(new byte[0], written.cardinality() * UNIT, new byte[0]));
            written.stream().forEach(page -> latestFile[page] = file.number());
            files.retainPages(Map.of(PID, runsOf(current)));
            List<PageIndex.Contents> contents = files.describe();
            List<StoredJob.PageFile> label = files.finish(() -> file);

            assertEquals(label.size(), contents.size());
            BitSet restored = new BitSet();
            for (int i = 0; i < label.size(); i++) {
                long source = label.get(i).number();
                contents.get(i).used().stream()
                        .flatMapToInt(used -> pagesOf(PageRuns.decode(used.runs())))
                        .forEach(page -> {
                            assertEquals(latestFile[page], source);
                            restored.set(page);
                        });
            }
            assertEquals(existing, restored);
            assertTrue(label.size() <= PageFiles.MAX_COUNT);
            assertTrue(label.stream().mapToLong(one -> one.seal().fileBytes()).sum() <= 3 * PAGES * UNIT);
        }
    }

    @Test
    void pageThatNoFileHasFailsTheCheckpoint() {
        PageFiles files = new PageFiles();
        files.addPages(PID, PageRuns.of(new PageRun(0, UNIT)));
        assertThrows(
                IllegalStateException.class,
                () -> files.retainPages(Map.of(PID, PageRuns.of(new PageRun(0, 2 * UNIT)))));
    }

    @Test
    void filterPassesOnlyTheWantedParts() throws IOException {
        List<List<Long>> writes = new ArrayList<>();
        PageFilter filter = new PageFilter(
                PageRuns.of(
                        new PageRun(UNIT, 3 * UNIT), new PageRun(4 * UNIT, 5 * UNIT), new PageRun(7 * UNIT, 8 * UNIT)),
                (offset, address, length) -> writes.add(List.of(offset / UNIT, address / UNIT, length / UNIT)));
        filter.write(0, 100 * UNIT, (int) (2 * UNIT));
        filter.write(2 * UNIT, 200 * UNIT, (int) (4 * UNIT));
        filter.write(9 * UNIT, 300 * UNIT, (int) UNIT);
        assertEquals(List.of(List.of(1L, 101L, 1L), List.of(2L, 200L, 1L), List.of(4L, 202L, 1L)), writes);
    }
}
