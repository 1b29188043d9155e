package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.OpenNodes;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets the nodes, runtimes, keepers and guards of protected jobs fail. Each job must count every step once. */
@Tag("lab")
@Tag("runtime.job")
class ProtectedJobsTest extends ProtectedJobLab {
    ProtectedJobsTest() {
        super("t-protected");
    }

    @Test
    void jobRestartsAfterTheDeathOfItsKeeper() throws IOException {
        try (ScriptJob job = start()) {
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            assertRanOnce(job);
            assertEquals(5, job.callerResult().status());
        }
    }

    @Test
    void jobThatOrdersItsOwnCheckpointLearnsOfItsRestart() throws IOException {
        String script = "set -e; fulcrum checkpoint; " + ScriptJob.PAUSE;
        try (ScriptJob job = new ScriptJob(lab, "here --protect 1h", "exec $JOB >out 2>&1", script)) {
            assertContains("checkpoint", job.text("out"));
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            job.finish().requireSuccess();
            assertEquals("job " + job.id() + " has restarted from this checkpoint", job.text("out"));
        }
    }

    /** After the first resume, {@code $$} is not the pid that the node sees. */
    @SecondTier
    @Test
    void jobHibernatesAndMigratesItself() throws IOException {
        String script = "set -e; touch ready; fulcrum hibernate; fulcrum migrate --job $$ n3; hostname";
        try (ScriptJob job = new ScriptJob(lab, script)) {
            job.awaitState("stored");
            job.order("resume", "n2").requireSuccess();
            assertEquals(0, job.finish().status(), () -> job.text("out"));
            assertEquals(("job " + job.id() + " has resumed\n").repeat(2) + "n3", job.text("out"));
        }
    }

    @SecondTier
    @Test
    void otherRequestToTheDaemonIsNamedAsTheCause() throws IOException {
        String script = """
                exec /usr/bin/python3 - <<'END'
                import os, socket, time
                while not os.path.exists('go'):  # the daemon closes a connection that stays silent
                    renewed = socket.socket(socket.AF_UNIX); renewed.connect('/run/fulcrum/fulcrum.sock')
                    request = renewed
                    open('ready', 'w')
                    time.sleep(1)
                END
                """;
        try (ScriptJob job = new ScriptJob(lab, script)) {
            assertContains("is a request to Fulcrum's daemon", job.migrate("n2").errors());
            job.finish().requireSuccess();
        }
    }

    /** After the rollback, the directories have other inode numbers than those that find has seen. */
    @Test
    void checkpointWaitsForFindSoThatItsTreeCanReturn() throws IOException {
        String script = "set -e; mkdir -p tree/{1,2}/a/b/c/d/e/f/value; touch ready;"
                + " find tree -name value -exec sh -c 'touch walking; until [ -e go1 ]; do sleep 0.05; done' ';' -print | sort;"
                + " rm -r tree; touch removed; until [ -e go ]; do sleep 0.05; done";
        try (ScriptJob job = new ScriptJob(lab, "here --protect 1h", "exec $JOB >out 2>&1", script)) {
            job.await("walking");
            assertContains(
                    "(find): it walks through files", job.order("checkpoint").errors());
            Files.createFile(job.file("go1"));
            job.await("removed");

            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);

            job.finish().requireSuccess();
            assertEquals("tree/1/a/b/c/d/e/f/value\ntree/2/a/b/c/d/e/f/value", job.text("out"));
        }
    }

    @Test
    void jobWithAPipeOfItsCallerReportsThatItIsUnprotected() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "here --protect 1h", "$JOB 2>err | cat", ScriptJob.PAUSE)) {
            assertTrue(job.text("err").contains("it is unprotected: it uses a terminal, pipe"), job.text("err"));
            assertTrue(row(job).get("checkpoint").isJsonNull());
            assertContains(job.id(), lab.fulcrum("n3", "status").text());
            assertEquals(0, job.finish().status());
        }
    }

    @SecondTier
    @Test
    void adviceCoversAnInheritedPipeBesideRedirectedStreams() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "here --protect 1h", "$JOB 7>&1 >out 2>err | cat", ScriptJob.PAUSE)) {
            assertContains("close the other inherited descriptors that `fulcrum explain` lists", job.text("err"));
            assertContains(
                    "descriptor 7 (pipe:",
                    lab.fulcrum("n1", "explain", job.id()).text());
            assertEquals(0, job.finish().status());
        }
    }

    @SecondTier
    @Test
    void terminalShowsThatAJobIsUnprotectedAndHasOwnPids() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "here --protect 1h",
                "SHELL=/bin/sh script -qec \"$JOB >out 2>&1\" /dev/null",
                ScriptJob.PAUSE + "pgrep init")) {
            String terminal = job.finish().text();
            assertContains("it is unprotected", terminal);
            assertContains("its use of pgrep", terminal);
        }
    }

    @SecondTier
    @Test
    void jobThatStartsWithAFullDirectoryIsProtectedWhenRoomReturns() throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, "n1");
        lab.exec("n1", "mount", "-t", "tmpfs", "-o", "size=4k", "full", store.toString())
                .requireSuccess();
        try (ScriptJob job =
                new ScriptJob(lab, "here --protect 5s", "exec $JOB >out 2>err", "exec 5>$(mktemp); " + SCRIPT)) {
            try {
                step(job, 1);
                runtime.kill();
                runtime.restartAfterEnd(SharedLab.NODES);
                String status = lab.fulcrum("n1", "status").text();
                assertContains("is full", status);
                assertContains(job.id(), status);
                assertContains(
                        "is full",
                        lab.exec(
                                        "n1",
                                        "fulcrum",
                                        "doctor",
                                        "--config",
                                        runtime.configFile().toString())
                                .text());
            } finally {
                lab.exec("n1", "umount", "--lazy", store.toString()).requireSuccess();
            }
            awaitProtected(job, 2);
            step(job, 2);
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            assertRanOnce(job);
        }
    }

    @SecondTier
    @Test
    void jobRestartsAfterACutInPower() throws IOException {
        try (ScriptJob job = start()) {
            lab.off("n1");
            awaitProtected(job, 3);
            lab.on("n1");
            assertRanOnce(job);
        }
    }

    /** The caller stays on n1, and gets the status of the restarted job. */
    @SecondTier
    @Test
    void jobOfARemoteStartRestartsAfterAPowerFailure() throws IOException {
        OpenNodes.openOnly(lab, "n2");
        try (ScriptJob job = new ScriptJob(lab, "best --protect 1h", "exec $JOB >out 2>err", SCRIPT)) {
            List.of("n1", "n3")
                    .forEach(node -> lab.fulcrum(node, "undrain", node).requireSuccess());
            assertEquals("n2", job.home());
            step(job, 1);
            job.order("checkpoint").requireSuccess();
            step(job, 2);
            lab.off("n2");
            awaitProtected(job, 3);
            lab.on("n2");
            assertRanOnce(job);
            assertEquals(5, job.callerResult().status());
        }
    }

    @SecondTier
    @Test
    void jobRestartsAfterACutInThePowerOfAllNodes() throws IOException {
        try (ScriptJob job = start()) {
            SharedLab.NODES.forEach(lab::off);
            SharedLab.NODES.forEach(lab::on);
            assertRanOnce(job);
        }
    }

    /**
     * A stopped guard stands for storage that does not answer. No runtime helps the keeper, and the other job prevents
     * a fence.
     */
    @SecondTier
    @Test
    void copyEndsWithItsLeaseBeforeAnotherOneStarts() throws IOException {
        try (ScriptJob other = new ScriptJob(
                        lab, "exec fulcrum run --name $(basename $PWD) -- sh job.sh >out 2>&1", ScriptJob.PAUSE);
                ScriptJob job = start()) {
            NodeRuntime runtime = new NodeRuntime(lab, "n1");
            signal(job, "STOP", "fulcrum-guard");
            runtime.kill();
            awaitProtected(job, 3);
            assertEquals(
                    1,
                    lab.exec("n1", "pgrep", "--exact", "--full", "bash job.sh").status());
            lab.exec("n1", "pkill", "-CONT", "--exact", "fulcrum-guard").requireSuccess();
            runtime.restartAfterEnd(SharedLab.NODES);
            assertRanOnce(job);
            assertEquals(0, other.finish().status());
        }
    }

    @SecondTier
    @Test
    void jobGetsANewGuardAndACheckpoint() throws IOException {
        try (ScriptJob job = start()) {
            signal(job, "KILL", "fulcrum-guard");
            Waits.until(
                    "the job is unprotected",
                    ScriptJob.TIMEOUT,
                    () -> row(job).get("detail").getAsString().contains("its guard was killed"));
            job.order("checkpoint").requireSuccess();
            awaitProtected(job, 2);
            assertRanOnce(job);
        }
    }

    @SecondTier
    @Test
    void jobStaysProtectedAfterAMoveAndAHibernation() throws IOException {
        try (ScriptJob job = start()) {
            job.moveTo("n2");
            awaitProtected(job, 3);
            job.order("hibernate").requireSuccess();
            job.order("resume", "n2").requireSuccess();
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 5);
            assertRanOnce(job);
        }
    }

    @SecondTier
    @ParameterizedTest
    @EnumSource(names = {"JOB_FROZEN", "JOB_SENT", "JOB_CHECKPOINT_WRITTEN"})
    void previousCheckpointCountsIfTheRuntimeDiesInTheNextOne(JobFaultPoint point) throws IOException {
        try (ScriptJob job = start()) {
            NodeRuntime runtime = new NodeRuntime(lab, "n1");
            runtime.setFaultPoint(point.name(), "kill");
            assertNotEquals(0, job.order("checkpoint").status());
            runtime.restartAfterEnd(SharedLab.NODES);
            awaitProtected(job, 2);
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            assertRanOnce(job);
        }
    }

    /** The script gets its signal first, and ends in order. */
    @SecondTier
    @Test
    void jobRestartsAfterTheSignalsOfAShutdown() throws IOException {
        try (ScriptJob job = start("", "trap 'echo stopped; exit 1' TERM; " + SCRIPT)) {
            lab.exec(
                            "n1",
                            "sh",
                            "-c",
                            "guard=$(pgrep -ox fulcrum-guard); pkill -xf 'bash job.sh'; sleep 0.1; kill $guard")
                    .requireSuccess();
            awaitProtected(job, 3);
            assertRanOnce(job);
        }
    }

    @SecondTier
    @Test
    void jobWaitsForItsUserAfterThreeRestartsFromOneCheckpoint() throws IOException {
        try (ScriptJob job = start()) {
            for (int restart = 1; restart <= 3; restart++) {
                signal(job, "KILL", "fulcrum-keeper");
                awaitProtected(job, 2 + restart);
            }
            signal(job, "KILL", "fulcrum-keeper");
            job.awaitState("stored");
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(6)); // three listings of the checkpoint directory
            assertTrue(
                    row(job).get("detail").getAsString().contains("has restarted 3 times"), () -> row(job).toString());
            job.order("resume").requireSuccess();
            assertRanOnce(job);
        }
    }

    /** A stopped runtime stands for a node that is cut off, and returns when the job runs elsewhere. */
    @SecondTier
    @ParameterizedTest
    @ValueSource(strings = {"kill", "stop"})
    void anotherNodeRestartsTheJobIfTheFirstOneFailsAfterTheRollback(String fault) throws IOException {
        try (ScriptJob job = start()) {
            NodeRuntime runtime = new NodeRuntime(lab, "n2");
            runtime.setFaultPoint(JobFaultPoint.JOB_ROLLED_BACK.name(), fault);
            List.of("n1", "n3")
                    .forEach(node -> lab.fulcrum("n3", "cordon", node).requireSuccess());
            signal(job, "KILL", "fulcrum-keeper");
            Waits.until(
                    "n2 has rolled the files back",
                    ScriptJob.TIMEOUT,
                    () -> !Files.exists(runtime.faultFile(JobFaultPoint.JOB_ROLLED_BACK.name())));
            assertEquals(List.of("1", "1"), List.of(job.text("out"), job.text("sum")));
            List.of("n1", "n3")
                    .forEach(node -> lab.fulcrum("n3", "undrain", node).requireSuccess());
            awaitProtected(job, 3);
            if (fault.equals("kill")) {
                runtime.restartAfterEnd(SharedLab.NODES);
            } else {
                runtime.resume();
                Waits.until(
                        "n2 gives up",
                        ScriptJob.TIMEOUT,
                        () -> NodeRuntime.logLines(lab, "n2").stream()
                                .anyMatch(line -> line.contains(job.id()) && line.contains("another node has taken")));
                runtime.awaitConnected("n1", "n3");
            }
            assertRanOnce(job);
        }
    }

    /** The file is too large for an undo log. alerts-test.yml tests the rule for this metric. */
    @SecondTier
    @Test
    void metricCountsAJobWithoutACheckpointForThreeIntervals() throws IOException {
        String script =
                "truncate -s 17G large; exec 5<>large; touch ready; until [ -e close ]; do sleep 0.05; done; exec 5>&-; "
                        + ScriptJob.PAUSE;
        try (ScriptJob job = new ScriptJob(lab, "here --protect 2s", "exec $JOB >out 2>&1", script)) {
            awaitOverdueJobs(1);
            assertTrue(row(job).get("checkpoint").isJsonNull());
            Files.writeString(job.file("close"), "");
            awaitOverdueJobs(0);
            assertEquals(0, job.finish().status());
        }
    }

    private void awaitOverdueJobs(int count) {
        Supplier<Object> line = () -> lab.exec(
                        "n1",
                        "bash",
                        "-c",
                        "exec 3<>/dev/tcp/n1/7803; printf 'GET /metrics HTTP/1.0\\r\\n\\r\\n' >&3; grep ^fulcrum_jobs_protected_overdue <&3")
                .text()
                .strip();
        Waits.until(
                count + " overdue jobs",
                ScriptJob.TIMEOUT,
                () -> line.get().toString().matches(".* " + count + "(\\.0)?"),
                line);
    }
}
