package org.fulcrum.runtime.api.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class SwitchOffAnswerTest {
    private static final NodeNeed ALLOCATION = new NodeNeed(NodeNeed.Kind.JOB, "", "Slurm has an allocation");

    @Test
    void onlyANodeWithoutNeedsIsSafe() {
        assertEquals(new SwitchOffAnswer(true, ""), SwitchOffAnswer.of(List.of()));
        assertEquals(new SwitchOffAnswer(false, ALLOCATION.text()), SwitchOffAnswer.of(List.of(ALLOCATION)));
    }

    @Test
    void causeCountsJobsAndGuestsWithoutNamingThem() {
        assertEquals(
                new SwitchOffAnswer(false, "2 jobs need it and 1 guest runs here"),
                SwitchOffAnswer.of(List.of(
                        NodeNeed.waiting(NodeNeed.Kind.GUEST, "n2:7"),
                        NodeNeed.moving("j-a"),
                        new NodeNeed(NodeNeed.Kind.JOB, "j-b", "writes /secret"),
                        ALLOCATION)));
    }
}
