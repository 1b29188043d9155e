package org.fulcrum.views.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedJobs;
import org.junit.jupiter.api.Test;

class JobWaysTest {
    private static final RebootProgress REBOOT = new RebootProgress(
            "running",
            "",
            "vera",
            "",
            Samples.TAKEN_AT,
            true,
            "",
            List.of(
                    new RebootProgress.Node("n1", RebootStage.EMPTYING, Samples.TAKEN_AT, ""),
                    new RebootProgress.Node("n2", RebootStage.WAITING, Samples.TAKEN_AT, "")),
            List.of(),
            1);

    private final JobWays ways = new JobWays();

    private void runsOn(String node) {
        ProcessSnapshot first = Samples.process(node, 7, node);
        ways.update(ScriptedJobs.index(Samples.cluster(first), "admin", ScriptedJobs.job("j-a", first)), REBOOT);
    }

    private List<String> waysOf(String node) {
        return ways.of(node).map(RebootRow::text).toList();
    }

    @Test
    void jobThatMovesTwiceHasAWayFromEachNode() {
        runsOn("n1");
        assertEquals(List.of(), waysOf("n1"));

        ways.update(ScriptedJobs.index(Samples.cluster(), "admin"), REBOOT);
        runsOn("n2");
        runsOn("n1");

        assertEquals(List.of("has moved to n2"), waysOf("n1"));
        assertEquals(List.of("has moved to n1"), waysOf("n2"));
    }

    @Test
    void storedJobMayResumeOnItsOwnNode() {
        runsOn("n1");
        ways.update(
                ScriptedJobs.index(Samples.cluster(), "admin", ScriptedJobs.stored("j-a", "n2", Samples.TAKEN_AT)),
                REBOOT);
        assertEquals(List.of("is stored"), waysOf("n1"));

        runsOn("n1");

        assertEquals(List.of("was stored, and has resumed on n1"), waysOf("n1"));
    }
}
