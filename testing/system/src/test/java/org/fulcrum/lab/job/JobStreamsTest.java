package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves jobs whose callers have their standard streams. */
@SecondTier
@ExtendWith(SharedLab.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Tag("runtime.linux")
@Tag("native-btl.keeper")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JobStreamsTest {
    private final Lab lab;

    JobStreamsTest(Lab lab) {
        this.lab = lab;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
        $JOB 2>&1 | cat                                 # echo 1; echo 2 >&2; hostname  # 1 2 n3
        { echo a; $JOB; echo b; } >log; cat log         # hostname                      # a n3 b
        seq 4 | { $JOB; cat; }                          # read n; echo job $n           # job 1 2 3 4
        seq 4 >in; { $JOB; cat; } <in                   # read n; echo job $n           # job 1 2 3 4
        $JOB | head -n 1; echo $PIPESTATUS              # yes                           # y 141
        $JOB | cat                                      # (sleep 1; echo late) &        # late
        (until [ -e go ]; do sleep 0.1; done; echo key) | SHELL=/bin/sh script -E never -qc "$JOB" /dev/null # read k; echo got $k # got key
        """)
    void callerNoticesNoMove(String call, String script, String expected) throws IOException {
        try (ScriptJob job = new ScriptJob(lab, call, ScriptJob.PAUSE + script)) {
            job.moveTo("n2");
            job.moveTo("n3");
            assertEquals(expected, job.finish().requireSuccess().strip().replaceAll("\\s+", " "));
        }
    }

    @Test
    void jobInTheBackgroundLeavesTheTerminalToItsShellAndOutlivesIt() throws IOException {
        String wait = "until [ -e go ]; do sleep 0.1; done; ";
        String call = "(" + wait + "echo key) | SHELL=/bin/bash script -E never -qc 'set -m; $JOB & " + wait
                + "sleep 1; read k; echo $k' /dev/null; touch closed";
        try (ScriptJob job = new ScriptJob(
                lab, call, "trap '' HUP; touch ready; until [ -e closed ]; do sleep 0.1; done; hostname")) {
            job.moveTo("n2");
            assertEquals("key", job.finish().requireSuccess().strip());
            Waits.until(
                    "the output is in a file",
                    ScriptJob.TIMEOUT,
                    () -> job.text("fulcrum-" + job.id() + ".out").equals("n2"));
        }
    }

    @Test
    void everyByteArrivesOnceThroughMovesAndDeathsOfRuntimes() throws IOException {
        String call =
                "until [ -e go ]; do head -c 300000 /dev/urandom; sleep 0.02; done | tee in | $JOB | cat >copy; cmp in copy && rm in copy";
        try (ScriptJob job = new ScriptJob(lab, call, "touch ready; cat")) {
            List.of("n2", "n3", "n1", "n3", "n2").forEach(job::moveTo);
            for (String node : List.of("n1", "n2")) {
                NodeRuntime runtime = new NodeRuntime(lab, node);
                runtime.kill();
                runtime.awaitEnd();
                runtime.start("n3", node.equals("n1") ? "n2" : "n1");
            }
            job.moveTo("n3");
            assertEquals("", job.finish().requireSuccess());
        }
    }

    @Test
    void drainWaitsForARelayUntilNohupFreesIt() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "$JOB 2>&1 | (" + ScriptJob.PAUSE.replace("touch ready;", "") + "cat >out)",
                "touch ready; seq 100000; " + ScriptJob.PAUSE + "echo 100001")) {
            job.moveTo("n2");
            Lab.CommandResult refusal = lab.fulcrum("n1", "drain", "n1", "--jobs", "--wait", "--deadline", "1");
            assertTrue(
                    refusal.status() == 1 && refusal.errors().contains(job.id() + ": uses a terminal, pipe"),
                    refusal.errors());
            lab.fulcrum("n1", "drain", "n1", "--jobs", "--wait", "--nohup").requireSuccess();
            job.moveTo("n3");
            job.finish().requireSuccess();
            lab.exec(
                            "n1",
                            "sh",
                            "-c",
                            "cd $0; cat out fulcrum-*.out >all; seq 100001 | cmp - all",
                            job.file("").toString())
                    .requireSuccess();
        } finally {
            lab.fulcrum("n1", "undrain", "n1").requireSuccess();
        }
    }

    @Test
    void drainNamesTheOlderFilesThatStayBehind() throws IOException {
        lab.exec("n1", "sh", "-c", "install -o nobody /dev/null /tmp/0-older; sleep 2.5")
                .requireSuccess();
        try (ScriptJob job = new ScriptJob(lab, ScriptJob.PAUSE + "cd /tmp; ls 0-older")) {
            Lab.CommandResult drain = lab.fulcrum("n1", "drain", "n1", "--jobs", "--wait");
            assertEquals(0, drain.status(), drain.errors());
            assertTrue(
                    drain.errors()
                            .lines()
                            .anyMatch(line ->
                                    line.startsWith("warning: job " + job.id()) && line.contains("/tmp/0-older")),
                    drain.errors());
            assertEquals(2, job.finish().status());
        } finally {
            lab.fulcrum("n1", "undrain", "n1").requireSuccess();
            lab.exec("n1", "rm", "/tmp/0-older").requireSuccess();
        }
    }

    @AfterEach
    void noPumpStays() {
        for (String node : SharedLab.NODES) {
            Waits.until(
                    node + " has no pump",
                    Duration.ofSeconds(20),
                    () -> lab.exec(node, "pgrep", "fulcrum-pump").status() == 1);
        }
    }
}
