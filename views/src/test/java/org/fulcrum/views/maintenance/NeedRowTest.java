package org.fulcrum.views.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedJobs;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

class NeedRowTest {
    @Test
    void partHasItsNameAlsoWithoutAReport() {
        ProcessSnapshot process = Samples.process("n3", 9, "n3");
        NodeNeed need = NodeNeed.moving("j-1p1").shownAs("j-1/n2");
        SnapshotIndex known = ScriptedJobs.index(
                Samples.cluster(process), "admin", ScriptedJobs.part(ScriptedJobs.job("j-1p1", process), ""));

        assertEquals("pool/n2  (ada)", NeedRow.of(need, known).name());
        assertEquals(
                "j-1/n2",
                NeedRow.of(need, ScriptedJobs.index(Samples.cluster(process), "admin"))
                        .name());
    }
}
