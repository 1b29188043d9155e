package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.OpenNodes;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that each command shows the warning about a job, and that the balance leaves such a job alone. */
@SecondTier
@Tag("lab")
@Tag("runtime.jobmanager")
@Tag("runtime.scheduling")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JobWarningsTest {
    private static final String OLD_FILE = "/tmp/older-than-the-job";

    /** A job takes along what has changed up to 2 s before its start, and no call can set that time. */
    private static void createOldFile(Lab lab) {
        lab.exec("n1", "sh", "-c", "touch $0 && chown nobody $0", OLD_FILE).requireSuccess();
        Waits.until(
                "the file is older than any new job",
                ScriptJob.TIMEOUT,
                () -> lab.exec("n1", "sh", "-c", "[ $(($(date +%s) - $(stat -c %Z $0))) -gt 3 ]", OLD_FILE)
                                .status()
                        == 0);
    }

    private static void assertWarns(String text) {
        assertTrue(text.lines().anyMatch(line -> line.contains("warning") && line.contains(OLD_FILE)), text);
    }

    @Test
    void warningDoesNotLeaveAJobUnprotected() throws IOException {
        try (Lab lab = Lab.up("t-job-warnings", 3)) {
            createOldFile(lab);
            try (ScriptJob job = new ScriptJob(lab, "here --protect 1h", "exec $JOB >out 2>&1", ScriptJob.PAUSE)) {
                job.order("checkpoint").requireSuccess();
                assertEquals("", job.text("out"));
                assertEquals(0, job.finish().status());
            }
        }
    }

    @Test
    void commandsAndEventsShowTheWarning() throws IOException {
        try (Lab lab = Lab.up("t-job-warnings", 3)) {
            createOldFile(lab);
            try (ScriptJob first = new ScriptJob(lab, ScriptJob.PAUSE);
                    ScriptJob second = new ScriptJob(lab, ScriptJob.PAUSE);
                    ScriptJob third = new ScriptJob(lab, ScriptJob.PAUSE)) {
                assertWarns(
                        lab.fulcrum("n3", "explain", "--job", first.id(), "n2").requireSuccess());
                assertWarns(first.migrate("n2").errors());
                assertWarns(second.migrate("n2", "--json").requireSuccess().replace('\n', ' '));
                Waits.until(
                        "the events list the move",
                        ScriptJob.TIMEOUT,
                        () -> lab.fulcrum("n3", "events").text().contains(first.id() + " moved"));
                assertWarns(lab.fulcrum("n3", "events").requireSuccess());

                assertWarns(lab.fulcrum("n3", "drain", "n1", "--jobs", "--plan").requireSuccess());
                assertWarns(lab.fulcrum("n3", "drain", "n1", "--jobs", "--wait").errors());
                for (ScriptJob job : List.of(first, second, third)) {
                    job.finish().requireSuccess();
                }
            }
        }
    }

    @Test
    void balanceLeavesJobsWithAWarningAlone() throws IOException {
        String script = "touch ready; until [ -e go ]; do seq 300000 >/dev/null; done";
        try (Lab lab = Lab.upWithCpuLimit("t-job-warned", 3, 0.5, "full")) {
            OpenNodes.openOnly(lab, "n1");
            createOldFile(lab);
            lab.fulcrum("n1", "policy", "jobMoves=all").requireSuccess();
            try (ScriptJob first = new ScriptJob(lab, script);
                    ScriptJob second = new ScriptJob(lab, script)) {
                lab.fulcrum("n2", "undrain", "n2").requireSuccess();
                Waits.until(
                        "the balance has examined both jobs",
                        ScriptJob.TIMEOUT,
                        () -> NodeRuntime.logLines(lab, "n1").stream()
                                        .filter(line -> line.contains(" stays") && line.contains(OLD_FILE))
                                        .count()
                                >= 2,
                        () -> NodeRuntime.logLines(lab, "n1").reversed());

                assertEquals(List.of("n1", "n1"), List.of(first.home(), second.home()));
            }
        }
    }
}
