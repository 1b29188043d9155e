package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.ToleratesLoad;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets the nodes, runtimes, keepers and guards of protected jobs fail. Each job must count every step once. */
@ToleratesLoad
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ProtectedJobsTest {
    private static final String NAME = "t-protected";

    /** Step N waits for the file goN, which the job does not change. */
    private static final String SCRIPT =
            "echo 0 >sum; touch ready; for i in 1 2; do until [ -e go$i ]; do sleep 0.05; done; echo $(($(<sum) + i)) >next; mv next sum; mkdir step$i; echo $i; done; until [ -e go ]; do sleep 0.05; done; hostname >>ends; exit 5";

    private final Lab lab = Lab.up(NAME, 3, Map.of(), List.of("n1: metrics.port=7803"));
    private final Path store = lab.stateDirectory().resolve("checkpoints").resolve(NAME);

    @AfterAll
    void down() {
        lab.close();
    }

    /** Returns a job that has made its first step before its checkpoint, and its second one after it. */
    private ScriptJob start() throws IOException {
        return start("", SCRIPT);
    }

    private ScriptJob start(String options, String script) throws IOException {
        ScriptJob job = new ScriptJob(lab, "here --protect 1h" + options, "exec $JOB >out 2>&1", script);
        step(job, 1);
        job.order("checkpoint").requireSuccess();
        step(job, 2);
        return job;
    }

    private static void step(ScriptJob job, int number) throws IOException {
        Files.writeString(job.file("go" + number), "");
        Waits.until(
                "step " + number,
                ScriptJob.TIMEOUT,
                () -> job.text("out").endsWith(Integer.toString(number)),
                () -> job.text("out"));
    }

    private JsonObject row(ScriptJob job) {
        return lab.json("n3", "jobs", job.id()).getAsJsonArray().get(0).getAsJsonObject();
    }

    private void awaitProtected(ScriptJob job, long epoch) {
        Waits.until(
                "the job is protected in epoch " + epoch,
                ScriptJob.TIMEOUT,
                () -> {
                    JsonObject row = row(job);
                    return row.get("epoch").getAsLong() >= epoch
                            && row.get("state").getAsString().equals("running")
                            && row.get("checkpoint").isJsonObject();
                },
                () -> row(job));
    }

    private void assertRanOnce(ScriptJob job) throws IOException {
        job.resume();
        assertEquals(5, job.order("wait").status(), () -> job.text("out"));
        assertEquals(
                List.of("1\n2", "3", 1L),
                List.of(
                        job.text("out"),
                        job.text("sum"),
                        job.text("ends").lines().count()));
        Waits.until(
                "the checkpoint is gone",
                ScriptJob.TIMEOUT,
                () -> Stream.of(Objects.requireNonNull(store.toFile().list()))
                        .noneMatch(name -> name.startsWith(job.id())));
    }

    private void signal(ScriptJob job, String signal, String program) {
        lab.exec(row(job).get("home").getAsString(), "pkill", "-" + signal, "--oldest", "--exact", program)
                .requireSuccess();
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
    void jobWithAPipeOfItsCallerReportsThatItIsUnprotected() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "here --protect 1h", "$JOB 2>err | cat", ScriptJob.PAUSE)) {
            assertTrue(job.text("err").contains("it is unprotected: it uses a terminal, pipe"), job.text("err"));
            assertTrue(row(job).get("checkpoint").isJsonNull());
            assertContains(job.id(), lab.fulcrum("n3", "status").text());
            assertEquals(0, job.finish().status());
        }
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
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
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jobSharesItsOutputWithItsCaller(boolean restarts) throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "here --protect 1h",
                "dash -c 'echo before; timeout 200 $JOB <job.sh; echo after' >out 2>&1",
                "trap 'echo end' EXIT; " + SCRIPT)) {
            step(job, 1);
            job.order("checkpoint").requireSuccess();
            step(job, 2);
            if (restarts) {
                signal(job, "KILL", "fulcrum-keeper");
                awaitProtected(job, 3);
            }
            job.finish().requireSuccess();
            assertEquals("before\n1\n2\nend\nafter", job.text("out"));
        }
    }

    @SecondTier
    @Test
    void jobSharesFilesLocksAndQueuesWithItsFirstHome() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "here --protect 1h",
                "exec $JOB >out 2>&1",
                "echo own >/dev/shm/own; " + ScriptJob.PAUSE
                        + "cat /tmp/staged; flock -n /tmp/staged true || echo locked; ipcs -q | grep -c root; rm /dev/shm/own")) {
            awaitProtected(job, 2);
            lab.exec(
                            "n1",
                            "sh",
                            "-ec",
                            "cp /dev/shm/own /tmp/staged; ipcmk -Q; fulcrum checkpoint $0; exec 5</tmp/staged; flock 5; touch $1; fulcrum wait $0; ipcrm --all=msg",
                            job.id(),
                            job.file("go").toString())
                    .requireSuccess();
            assertEquals("own\nlocked\n1", job.text("out"));
        }
    }

    @SecondTier
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scratchFilesLeaveTheFirstHomeAndReturn(boolean restarts) throws IOException {
        String file = "/tmp/returning-" + restarts;
        try (ScriptJob job = start("", "echo a >" + file + "; trap 'echo b >>" + file + "' EXIT; " + SCRIPT)) {
            if (restarts) {
                signal(job, "KILL", "fulcrum-keeper");
            } else {
                job.moveTo("n2");
            }
            awaitProtected(job, 3);
            assertRanOnce(job);
            assertEquals(
                    "a\nb\n", lab.exec("n1", "sh", "-c", "cat $0*; rm $0", file).text());
        }
    }

    @SecondTier
    @Test
    void restartNamesTheStagedFileThatItsCheckpointLacks() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "here --protect 1h",
                "echo >/tmp/forgotten; sleep 3; $JOB >out 2>&1; rm /tmp/forgotten",
                ScriptJob.PAUSE)) {
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            Waits.until(
                    "the restart has a warning",
                    ScriptJob.TIMEOUT,
                    () -> lab.json("n3", "events").toString().matches(".*at a restart, [^\"]*/tmp/forgotten.*"));
            assertEquals(0, job.finish().status());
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
    void checkpointSucceedsWhileItsWitnessLacksTheJobsFiles() throws IOException {
        try (ScriptJob job = start()) {
            String directory = job.file("").toString();
            lab.exec("n2", "mount", "-t", "tmpfs", "lost", directory).requireSuccess();
            job.order("checkpoint").requireSuccess();
            lab.exec("n2", "umount", directory).requireSuccess();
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

    @SecondTier
    @Test
    void rollbackLeavesAnExceptedLogAloneAndKeepsWhatItRemoves() throws IOException {
        try (ScriptJob job = start(
                " --protect-except common", "exec 5>>common; " + SCRIPT.replace("echo $i;", "echo $i >&5; echo $i;"))) {
            Files.writeString(job.file("common"), "other\n", StandardOpenOption.APPEND);
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            assertRanOnce(job);
            assertEquals("1\n2\nother\n2", job.text("common"));
            assertEquals(
                    "3",
                    lab.exec("n1", "sh", "-c", "cat $0/rolled-back-$1-*/*-sum", store.toString(), job.id())
                            .text()
                            .strip());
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

    /** The job has removed an open directory, another task uses its new one, and an editor has replaced its script. */
    @SecondTier
    @Test
    void jobRestartsBesideOtherUsersOfItsDirectory() throws IOException {
        try (ScriptJob job = start(
                "",
                "set -e; mkdir old1 old2; exec 5<old2; "
                        + SCRIPT.replace("echo $i;", "rmdir old$i; echo $i;").replace("; hostname", "\nhostname"))) {
            Files.writeString(job.file("step2/other"), "of another task");
            Files.move(
                    Files.writeString(job.file("edited"), "exit 1\n"),
                    job.file("job.sh"),
                    StandardCopyOption.REPLACE_EXISTING);
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            assertRanOnce(job);
            assertEquals("of another task", job.text("step2/other"));
        }
    }

    @SecondTier
    @Test
    void rollbackIsReportedAlthoughTheFirstResumeIsRefused() throws IOException {
        try (ScriptJob job = start("", "echo old >input; exec 5<input; " + SCRIPT)) {
            Files.writeString(job.file("input"), "more", StandardOpenOption.APPEND);
            signal(job, "KILL", "fulcrum-keeper");
            awaitEventWith(job, "stays stored.*/input.*the job has died on n1");
            Waits.until(
                    "the job resumes",
                    ScriptJob.TIMEOUT,
                    () -> job.order("resume", "--force").status() == 0);
            awaitEventWith(job, "has resumed.*the job has died on n1.*rolled-back-");
            assertRanOnce(job);
        }
    }

    private void awaitEventWith(ScriptJob job, String pattern) {
        Supplier<String> events = () -> lab.fulcrum("n3", "events").text();
        Waits.until(
                pattern,
                ScriptJob.TIMEOUT,
                () -> events.get().lines().anyMatch(line -> line.matches(".*" + job.id() + ".*" + pattern + ".*")),
                events::get);
    }

    private static String inContainer(String directory) {
        return "bwrap --ro-bind / / --dev /dev --tmpfs /tmp --unshare-pid --proc /proc --bind $PWD " + directory
                + " --chdir " + directory + " bash -c 'touch /tmp/own; " + SCRIPT + "'; exit $?";
    }

    @SecondTier
    @Test
    void filesOfAContainerAreRolledBack() throws IOException {
        try (ScriptJob job = start("", inContainer("$PWD"))) {
            signal(job, "KILL", "fulcrum-keeper");
            awaitProtected(job, 3);
            assertRanOnce(job);
        }
    }

    /** The undo log leaves out the job's own /tmp. */
    @SecondTier
    @ParameterizedTest
    @ValueSource(strings = {"/mnt", "/tmp/work"})
    void containerWithOtherPathsReportsThatItIsUnprotected(String directory) throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "here --protect 1h", "exec $JOB >out 2>&1", inContainer(directory))) {
            step(job, 1);
            step(job, 2);
            assertTrue(
                    row(job).get("checkpoint").isJsonNull()
                            && row(job).get("detail").getAsString().contains("outside of its container"),
                    () -> row(job).toString());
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
                "truncate -s 2G large; exec 5<>large; touch ready; until [ -e close ]; do sleep 0.05; done; exec 5>&-; "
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
