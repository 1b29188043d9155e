package org.fulcrum.runtime.job.family;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.platform.MemoryArea;
import org.fulcrum.runtime.platform.PageRun;
import org.junit.jupiter.api.Test;

class EarlyFamilyTest {
    private static final Set<Integer> CONTAINER = Set.of(12, 13, 14);

    /** Each process is the child of the one before it. */
    private static List<FamilyPlan.Birth> chain(int... pids) {
        return FamilyPlan.of(
                IntStream.range(0, pids.length)
                        .mapToObj(i -> new Kinship(pids[i], i == 0 ? 0 : pids[i - 1], 0, 0, SIGCHLD, Kinship.ALIVE))
                        .toList(),
                pids[0]);
    }

    private final EarlyFamily early = EarlyFamily.of(chain(10, 11, 12, 13, 14), Set.of(10, 13, 14), CONTAINER);

    @Test
    void parentOfAContainerReceivesItsPages() {
        assertEquals(Set.of(10, 11), early.pids());
        assertEquals(
                List.of(10, 11, 11), Stream.of(10, 13, 14).map(early::holderOf).toList());
    }

    @Test
    void pagesInOneProcessDoNotOverlap() {
        List<PageRun> ranges = Stream.of(11, 13, 14).map(early::rangeOf).toList();

        assertEquals(MemoryArea.STAGING_START, ranges.get(0).start());
        assertTrue(ranges.get(0).end() <= ranges.get(1).start()
                && ranges.get(1).end() <= ranges.get(2).start());
        assertTrue(ranges.get(2).end() <= MemoryArea.STAGING_END);
    }

    @Test
    void containerMayChangeWhileItsPagesCanStillReachTheirProcesses() {
        assertTrue(early.fits(chain(10, 11, 12, 14)));
        assertTrue(early.fits(chain(10)));
        assertFalse(early.fits(chain(10, 12, 13, 14)));
    }
}
