package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.OpenNodes;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Switches off the nodes of a job that n1 has started on n2 with {@code --home best}. */
@SecondTier
@Tag("native-btl.job")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Tag("runtime.linux")
@Tag("native-btl.keeper")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CalledJobsTest {
    private static final String SCRIPT = "trap 'touch signal' USR1; hostname; " + ScriptJob.PAUSE + "hostname; exit 5";

    private final Lab lab = Lab.up("t-called-jobs", 3);

    @AfterAll
    void down() {
        lab.close();
    }

    @BeforeEach
    void openOnlyTheSecondNode() {
        OpenNodes.openOnly(lab, "n2");
    }

    @Test
    void jobOutlivesTheShutdownOfItsCaller() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "best", "$JOB 2>&1 | cat >out", SCRIPT)) {
            Waits.until(
                    "the drain names the job",
                    ScriptJob.TIMEOUT,
                    () -> lab.fulcrum("n1", "drain", "n1", "--jobs", "--wait", "--deadline", "2")
                            .errors()
                            .contains("--home best"));
            lab.fulcrum("n1", "drain", "n1", "--jobs", "--nohup", "--wait").requireSuccess();
            lab.exec("n1", "sh", "-c", "for s in TERM HUP KILL; do pkill -$s -u nobody; sleep 1; done")
                    .requireSuccess();
            lab.off("n1");
            lab.on("n1");
            job.resume();
            assertEquals(5, lab.fulcrum("n3", "wait", job.id()).status());
            assertEquals(List.of("n2", "n2"), List.of(job.text("out"), job.text("fulcrum-" + job.id() + ".out")));
        }
    }

    @Test
    void callerFollowsItsJobWhenTheHomeIsSwitchedOff() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "best", "echo $$ >pid; exec $JOB >out 2>err", SCRIPT)) {
            OpenNodes.openOnly(lab, "n3");
            lab.fulcrum("n1", "drain", "n2", "--jobs", "--wait").requireSuccess();
            lab.off("n2");
            try {
                lab.exec("n1", "kill", "-USR1", job.text("pid")).requireSuccess();
                job.await("signal");
                assertEquals(5, job.finish().status());
                assertEquals("n2\nn3", job.text("out"));
            } finally {
                lab.on("n2");
            }
        }
    }
}
