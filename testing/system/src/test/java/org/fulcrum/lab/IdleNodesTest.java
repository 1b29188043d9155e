package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.fulcrum.lab.mpi.MpiLab;
import org.fulcrum.testing.MeasuresLoad;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests Open MPI jobs that are started on the best nodes. */
@ExtendWith(SharedLab.class)
@SecondTier
@Tag("lab")
@Tag("runtime.scheduling")
@Tag("native-btl.openmpi")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@MeasuresLoad
class IdleNodesTest {
    private final Lab lab;
    private final MpiLab mpi;

    IdleNodesTest(Lab lab) {
        this.lab = lab;
        mpi = new MpiLab(lab);
    }

    /** Paper, section 3.1: an allocation consists of the best available nodes. */
    @Test
    void jobStartedWithSpreadUsesOnlyIdleNodes() throws IOException {
        LabNode firstNode = mpi.firstNode();
        String busyScript =
                "for i in 1 2 3 4; do nice -n 19 yes >/dev/null & pids=\"$pids $!\"; done; read x; kill $pids";
        Process busyProcesses = lab.startCommand("n2", "sh", "-c", busyScript);
        try {
            mpi.until(
                    "n1 knows that only n2 is busy",
                    () -> firstNode.demand("n2") > 3 && firstNode.demand("n1") < 0.5 && firstNode.demand("n3") < 0.5);
            MpiJob job = mpi.startJob(SharedLab.NODES, "hostname", List.of("--spread", "-n", "4", "hostname"));
            List<String> hosts = job.end().requireSuccess().lines().sorted().toList();
            assertEquals(List.of("n1", "n1", "n3", "n3"), hosts);
        } finally {
            busyProcesses.outputWriter().close();
        }
    }
}
