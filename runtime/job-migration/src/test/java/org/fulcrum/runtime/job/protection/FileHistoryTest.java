package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The rollback finds out who has written a file from the last bytes before each of these sizes. */
class FileHistoryTest {
    private static final long NEW_AND_OPEN = 0b0011;
    private static final long BY_OTHER = 0b1011;
    private static final long CLOSED = 0b0101;
    private static final long SECOND = 1_000_000_000;

    private static Observation seen(long facts, long size, long modifiedNanos) {
        return new Observation(facts, 0, 1, 0, 0, S_IFREG, 7, size, modifiedNanos);
    }

    private static List<Long> sizesAfter(Observation... observations) {
        FileHistory history = new FileHistory(1, seen(NEW_AND_OPEN, 4, 1));
        for (Observation next : observations) {
            history.add(next, false);
        }
        return history.sizesByOthers();
    }

    @Test
    void writeThatWasSeenBeforeItsEndCountsWithItsFinalSize() {
        assertEquals(List.of(60L), sizesAfter(seen(BY_OTHER, 4, 5), seen(BY_OTHER, 60, 5)));
        assertEquals(List.of(60L), sizesAfter(seen(BY_OTHER, 4, 5), seen(CLOSED, 60, 5)));
    }

    @Test
    void laterWriteDoesNotHideAnEarlierOne() {
        assertEquals(List.of(4L, 60L), sizesAfter(seen(BY_OTHER, 4, 5), seen(BY_OTHER, 60, 6)));
        assertEquals(List.of(10L), sizesAfter(seen(BY_OTHER, 10, 5), seen(CLOSED, 60, 6)));
    }

    @Test
    void writesWithTheSameTimeInWholeSecondsStayApart() {
        assertEquals(List.of(10L, 60L), sizesAfter(seen(BY_OTHER, 10, SECOND), seen(BY_OTHER, 60, SECOND)));
    }
}
