package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.OpenNodes;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Crowds one node with scripts whose children are too short for a move. */
@SecondTier
@Tag("runtime.scheduling")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Tag("runtime.linux")
@Tag("native-btl.keeper")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JobBalanceTest {
    private static final String SCRIPT = "touch ready; until [ -e go ]; do seq 300000 >/dev/null; done; hostname";
    private static final String CALL = "exec $JOB >out 2>&1";

    @Test
    void policySelectsTheScriptsThatGetNewHomes() throws IOException {
        try (Lab lab = Lab.upWithCpuLimit("t-job-balance", 3, 0.5, "full")) {
            OpenNodes.openOnly(lab, "n1");
            try (ScriptJob first = new ScriptJob(lab, SCRIPT);
                    ScriptJob second = new ScriptJob(lab, SCRIPT);
                    ScriptJob best = new ScriptJob(lab, "best", CALL, SCRIPT)) {
                List.of("n2", "n3")
                        .forEach(node -> lab.fulcrum(node, "undrain", node).requireSuccess());
                Waits.until(
                        "the job with --home best leaves",
                        ScriptJob.TIMEOUT,
                        () -> !best.home().equals("n1"),
                        () -> NodeRuntime.logLines(lab, "n1").reversed());
                best.finish().requireSuccess();
                assertEquals(List.of("n1", "n1"), List.of(first.home(), second.home()));
                Supplier<String> decisions =
                        () -> lab.fulcrum("n3", "decisions").text();
                Waits.until(
                        "n1 recommends the move of a job",
                        ScriptJob.TIMEOUT,
                        () -> decisions.get().contains("`fulcrum policy jobMoves=all`"),
                        decisions::get);
                assertEquals(List.of("n1", "n1"), List.of(first.home(), second.home()));

                lab.fulcrum("n1", "policy", "jobMoves=all").requireSuccess();
                Waits.until(
                        "another job leaves",
                        ScriptJob.TIMEOUT,
                        () -> !first.home().equals(second.home()));
                first.finish().requireSuccess();
                second.finish().requireSuccess();
            }
        }
    }

    @Test
    void recommendedMoveOfAJobCanBeApplied() throws IOException {
        try (Lab lab = Lab.upWithCpuLimit("t-job-advice", 3, 0.5, "manual");
                ScriptJob first = new ScriptJob(lab, SCRIPT);
                ScriptJob second = new ScriptJob(lab, SCRIPT)) {
            Waits.until(
                    "a job leaves",
                    ScriptJob.TIMEOUT,
                    () -> lab.fulcrum("n3", "decisions", "--apply").text().contains("moved from n1"),
                    () -> lab.fulcrum("n3", "decisions").text());

            assertNotEquals(first.home(), second.home());
            first.finish().requireSuccess();
            second.finish().requireSuccess();
        }
    }
}
