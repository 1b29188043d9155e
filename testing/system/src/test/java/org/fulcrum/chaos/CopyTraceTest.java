package org.fulcrum.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CopyTraceTest {
    @Test
    void restartsFromOneCheckpointDoNotOverlap() {
        CopyTrace trace =
                new CopyTrace(List.of("j n1 5 1", "j n1 5 2", "j n1 5 1", "j n2 9 2", "j n1 5 1", "j n1 70 2"));
        assertEquals(Optional.empty(), trace.overlap());
        assertEquals(3, trace.copyCount());
        assertEquals(1, trace.usedCheckpointCount());
    }

    @Test
    void copyThatBeginsWithALaterNumberHasUsedALaterCheckpoint() {
        CopyTrace trace = new CopyTrace(List.of("j n1 5 0", "j n2 9 1", "j n2 9 2", "j n3 4 3", "j n3 4 4"));
        assertEquals(2, trace.usedCheckpointCount());
        assertEquals(2, trace.lastCopyReportCount());
    }

    @Test
    void newReportOfAnEarlierCopyIsAnOverlap() {
        assertTrue(new CopyTrace(List.of("j n1 5 1", "j n2 9 1", "j n1 5 2"))
                .overlap()
                .isPresent());
    }
}
