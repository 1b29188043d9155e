package org.fulcrum.views.kit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.junit.jupiter.api.Test;

class NodeWordsTest {
    @Test
    void sizesGetTheUnitsOfTheConsole() {
        assertEquals(
                "n2 has 954 MiB free, the process needs 1.43 MiB",
                NodeWords.of("n2 has 1000 MB free, the process needs 1.5 MB"));
    }

    @Test
    void causeDoesNotRepeatThatTheMoveWasRefused() {
        assertEquals("n2 is drained", NodeWords.cause("refused: refused: n2 is drained"));
    }

    @Test
    void jobsThatWaitForTheirTurnAreNoFailures() {
        List<String> lines = List.of(
                NodeNeed.UNCHECKED.describe(),
                new NodeNeed(NodeNeed.Kind.JOB, "j-a", NodeNeed.WAITING).describe(),
                new NodeNeed(NodeNeed.Kind.JOB, "j-b", NodeNeed.MOVING).describe(),
                "job j-c: uses a GPU");
        assertEquals(
                List.of("job j-c: uses a GPU"),
                NodeWords.failures(NodeAvailability.OPEN.withState(NodeAvailability.State.DRAINING, 4, lines)));
    }
}
