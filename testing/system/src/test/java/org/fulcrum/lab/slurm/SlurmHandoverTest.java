package org.fulcrum.lab.slurm;

import static org.fulcrum.lab.slurm.BatchJob.PAUSE;
import static org.fulcrum.lab.slurm.BatchJob.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves running batch jobs of a real Slurm from n1 to n2. The controller is on n3. */
@EnabledIf(
        value = "org.fulcrum.lab.slurm.BatchJob#machineHasCgroupV1",
        disabledReason = "these tests read the files of cgroup v1")
@SecondTier
class SlurmHandoverTest extends SlurmSite {
    SlurmHandoverTest() {
        super("t-slurm-handover");
    }

    @Test
    void poolKeepsTheRoomIntoWhichItGrowsLater() throws IOException {
        String pool =
                "/usr/bin/python3 -c 'import multiprocessing as m, os, time; table = b\"x\" * (30 << 20); p = m.Pool(3); open(\"ready\", \"w\")\n"
                        + "while not os.path.exists(\"go\"): time.sleep(0.05)\nlast = b\"y\" * (100 << 20); print(p.map_async(abs, range(3)).get(20))'";
        try (BatchJob job = new BatchJob(lab, "--mem 200M", pool)) {

            job.migrate("n2").requireSuccess();

            job.resume();

            Waits.until("the pool ends", TIMEOUT, () -> job.text("out").equals("[0, 1, 2]"), () -> job.text("err"));
        }
    }

    @Test
    void jobOutlivesItsNodeAndItsDependantRuns() throws IOException {
        String pool =
                "/usr/bin/python3 -c 'import multiprocessing as m, os, time; p = m.Pool(2); open(\"ready\", \"w\")\n"
                        + "while not os.path.exists(\"go\"): assert sum(p.map(abs, range(9))) == 36; time.sleep(0.05)\nprint(\"done\")' | cat";
        try (BatchJob job = new BatchJob(lab, "-t 20 --no-requeue", "echo before; " + pool + "; hostname")) {
            job.submit("-d afterok:" + job.id() + " -o next --wrap 'echo follows'");

            assertTrue(run("fulcrum drain n1 --jobs --wait").contains("no job would notice"));
            lab.off("n1");
            try {
                assertTrue(
                        job.field("State", "NodeList", "Requeue", "TimeLimit").matches("RUNNING n[23] 0 (20|19):00"));
                String node = job.field("NodeList");
                job.resume();
                Waits.until(
                        "the dependant runs", TIMEOUT, () -> job.text("next").equals("follows"), () -> job.text("err"));
                assertEquals(List.of(job.id(), "before\ndone\n" + node), List.of(job.text("starts"), job.text("out")));
            } finally {
                lab.on("n1");
            }
        }
    }

    @Test
    void signalsAndLimitsWorkAfterTwoMoves() throws IOException {
        String script =
                "trap 'touch usr1' USR1; trap 'touch term; exit' TERM; held=$(head -c 60M /dev/zero | tr '\\0' x); "
                        + PAUSE
                        + "nproc >processors; /usr/bin/python3 -c 'b\"x\" * (300 << 20)'; echo $? >status; touch tried; while sleep 0.05; do :; done";
        try (BatchJob job = new BatchJob(lab, "--mem 250 --array 7", script)) {
            job.migrate("n2").requireSuccess();
            job.migrate("n3").requireSuccess();

            assertTrue(Long.parseLong(
                            run("cat /sys/fs/cgroup/memory/slurm_n3/uid_*/job_" + job.id() + "/memory.usage_in_bytes"))
                    > 60 << 20);
            run("scancel --batch --signal USR1 " + job.id());
            job.await("usr1");
            job.resume();
            job.await("tried");
            assertEquals(List.of("1", "137"), List.of(job.text("processors"), job.text("status")));
            run("scancel " + job.id());
            job.await("term");
            assertTrue(run("fulcrum events").contains(job.name() + " (j-"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SLURM_RESERVED, n1, exception, n1, 0",
        "SLURM_RESERVED, n1, kill, n1, 0",
        "SLURM_DETACHED, n1, exception, n1, 0",
        "SLURM_DETACHED, n1, kill, n1, 0",
        "SLURM_REQUEUED, n1, kill, n2, 1",
        "SLURM_RELEASED, n1, kill, n2, 1",
        "SLURM_ALLOCATED, n1, kill, n2, 1",
        "JOB_FROZEN, n1, error, n1, 2",
        "JOB_PREPARED, n2, kill, n1, 2",
        "JOB_HANDED_OVER, n1, kill, n2, 1",
        "SLURM_MOVED, n1, kill, n2, 1"
    })
    void scriptRunsOnceDespiteAFailure(String point, String failing, String fault, String home, String restarts)
            throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, failing);
        try (BatchJob job = new BatchJob(lab, "", SCRIPT)) {
            runtime.setFaultPoint(point, fault);
            CompletableFuture<Lab.CommandResult> move = startMove(job);
            if (fault.equals("kill")) {
                runtime.awaitEnd();
                runtime.start(failing.equals("n1") ? "n2" : "n1", "n3");
            }
            Lab.CommandResult unusedResult = move.join();

            job.awaitFields(restarts, "RestartCnt");
            awaitOutput("No reservations in the system", "n3", "scontrol show reservation");
            assertEndsOn(home, job);
        }
    }

    @Test
    void failedJobGetsAnAllocationOnItsDrainedNode() throws IOException {
        try (BatchJob job = new BatchJob(lab, "--mem 200", SCRIPT)) {
            run("scontrol update NodeName=n1 State=DRAIN Reason='new fans'");
            CompletableFuture<Lab.CommandResult> move = holdAt("SLURM_ALLOCATED", job);
            assertEquals(
                    Long.toString(200L << 20),
                    BatchJob.shell(lab, "n1", "cat /sys/fs/cgroup/memory/fulcrum-slurm-*/memory.limit_in_bytes"));
            new NodeRuntime(lab, "n1").setFaultPoint("JOB_SENT", "error");
            release();

            assertEquals(1, move.join().status());
            assertEquals("drng new fans", run("sinfo -h -n n1 -o '%t %E'"));
            assertEndsOn("n1", job);
        } finally {
            run("scontrol update NodeName=n1 State=RESUME");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SLURM_DETACHED", "SLURM_REQUEUED", "SLURM_ALLOCATED", "JOB_SENT"})
    void scancelDuringTheHandoverEndsTheJob(String point) throws IOException {
        try (BatchJob job = new BatchJob(lab, "", SCRIPT)) {
            CompletableFuture<Lab.CommandResult> move = holdAt(point, job);
            run("scancel " + job.id());
            release();
            Lab.CommandResult unusedResult = move.join();

            job.awaitFields("CANCELLED", "State");
            assertEquals(List.of(job.id(), "before"), List.of(job.text("starts"), job.text("out")));
        }
    }

    @Test
    void scriptThatEndsWithoutAnAllocationKeepsItsStatus() throws IOException {
        try (BatchJob job = new BatchJob(lab, "", SCRIPT)) {
            CompletableFuture<Lab.CommandResult> move = holdAt("SLURM_REQUEUED", job);
            job.resume();
            assertEquals(
                    5, lab.exec("n3", TIMEOUT, "fulcrum", "wait", job.name()).status());
            release();
            Lab.CommandResult unusedResult = move.join();

            job.awaitFields("FAILED 5:0", "State", "exit_code");
            assertEquals(job.id(), job.text("starts"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SLURM_DETACHED", "SLURM_REQUEUED"})
    void handoverSurvivesARestartOfTheController(String point) throws IOException {
        try (BatchJob job = new BatchJob(lab, "", SCRIPT)) {
            CompletableFuture<Lab.CommandResult> move = holdAt(point, job);
            run("pid=$(cat /tmp/slurmctld.pid); kill $pid; while kill -0 $pid; do sleep 0.1; done 2>/dev/null");
            release();
            run("sleep 12; slurmctld -L /tmp/slurmctld.log");

            move.join().requireSuccess();
            assertEndsOn("n2", job);
        }
    }

    @Test
    void epilogThatCleansUpNeedsAGuard() throws IOException {
        Path settings = lab.stateDirectory().resolve("slurm/slurm.conf");
        Path epilog = settings.resolveSibling("epilog");
        String before = Files.readString(settings);
        String cleanup =
                "PATH=/usr/bin; pkill -KILL -U $SLURM_JOB_UID; find /tmp -mindepth 1 -uid $SLURM_JOB_UID -delete; exit 0\n";
        Files.writeString(epilog, "#!/bin/sh\n" + cleanup);
        Files.writeString(settings, before + "Epilog=" + epilog + "\n");
        run("chmod +x " + epilog + "; scontrol reconfigure");
        try (BatchJob job = new BatchJob(lab, "", SCRIPT)) {
            Lab.CommandResult refused = job.migrate("n2");
            assertTrue((refused.text() + refused.errors()).contains("the Epilog " + epilog), refused.errors());
            assertTrue(lab.exec("n1", "fulcrum", "doctor").text().contains("the Epilog " + epilog));

            Files.writeString(epilog, "#!/bin/sh\nfulcrum-slurm leaving && exit 0\n" + cleanup);
            assertStays(job, "without its full path");

            Files.writeString(
                    epilog, "#!/bin/sh\n" + lab.stateDirectory() + "/bin/fulcrum-slurm leaving && exit 0\n" + cleanup);
            job.migrate("n2").requireSuccess();
            assertEndsOn("n2", job);
        } finally {
            Files.writeString(settings, before);
            run("scontrol reconfigure");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"step() { srun true; }; ", "step() { s\\run true; }; step; "})
    void stepThatIsDueDuringTheHandoverSucceeds(String definition) throws IOException {
        try (BatchJob job = new BatchJob(lab, "", definition + PAUSE + "step")) {
            job.migrate("n3").requireSuccess();
            job.migrate("n1").requireSuccess();
            CompletableFuture<Lab.CommandResult> move = holdAt("SLURM_REQUEUED", job);
            job.resume();
            awaitOutput("", "n1", "pgrep -u nobody -x bash");
            release();
            Lab.CommandResult unusedResult = move.join();
            job.awaitFields("COMPLETED", "State");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--export=ALL,FULCRUM_PROTECT=1h"})
    void movedJobEndsWhileTheRuntimeIsDown(String options) throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, "n2");
        try (BatchJob job = new BatchJob(lab, options, SCRIPT)) {
            job.migrate("n2").requireSuccess();
            awaitOutput("1", "n2", "ls -l /proc/$(pgrep -ox fulcrum-slurm)/fd | grep -c status");
            runtime.terminate();
            runtime.awaitEnd();
            try {
                job.resume();
                job.awaitFields("FAILED 5:0", "State", "exit_code");
            } finally {
                runtime.start("n1", "n3");
            }
        }
    }

    private static void assertStays(BatchJob job, String cause) {
        Lab.CommandResult refused = job.migrate("n2");
        assertTrue(refused.errors().contains(cause), refused.text() + refused.errors());
        assertEquals("RUNNING n1 0", job.field("State", "NodeList", "RestartCnt"));
    }

    @Test
    void jobStaysWhileSlurmWouldRebootItsNode() throws IOException {
        try (BatchJob job = new BatchJob(lab, "", SCRIPT)) {
            run("scontrol reboot ASAP n1");
            assertStays(job, "Slurm would reboot n1");

            // The node remembers the reboot until its next question to the controller.
            Waits.until(
                    "n1 knows of its reboot",
                    TIMEOUT,
                    () -> NodeRuntime.logLines(lab, "n1").stream()
                            .anyMatch(line -> line.contains("Slurm has closed this node: Reboot ASAP")));
            run("scontrol cancel_reboot n1");
            job.migrate("n2").requireSuccess();
            assertEndsOn("n2", job);
        }
    }

    @Test
    void drainGivesUpAfterTwoFailedHandoversUntilItIsOrderedAgain() throws IOException {
        try (BatchJob job = new BatchJob(lab, "", SCRIPT)) {
            List.of("n2", "n3").forEach(node -> new NodeRuntime(lab, node).setFaultPoint("JOB_PREPARED", "error"));
            run("fulcrum drain n1 --jobs");
            awaitOutput("1", "n3", "fulcrum nodes --json | grep -c 'stays after 2 failed handovers'");
            assertEquals("RUNNING n1 4", job.field("State", "NodeList", "RestartCnt"));

            run("fulcrum drain n1 --jobs --wait");
            assertEndsOn(job.field("NodeList"), job);
        }
    }

    @Test
    void plainDrainNamesTheJobThatStillNeedsTheNode() throws IOException {
        try (BatchJob job = new BatchJob(lab, "", "touch ready; exec sleep 600")) {
            Lab.CommandResult drained = lab.exec("n3", TIMEOUT, "fulcrum", "drain", "n1", "--wait");

            assertTrue(drained.requireSuccess().startsWith("n1 is drained"), drained::text);
            assertTrue(drained.errors().contains("job " + job.name() + " (j-"), drained::errors);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', true",
        "'', #FULCRUM off, false",
        "FULCRUM_PROXY=off, '', false",
        "PYXIS_CONTAINER_IMAGE=debian, '', false",
        "'', #SBATCH --container=/srv/bundle, false"
    })
    void proxyStaysOutOfContainersAndOfJobsThatDeclineIt(String variable, String line, boolean hasProxy) {
        String id = run("printf '#!/bin/sh\\n" + line + "\\ntrue\\n' | env " + variable
                + " sbatch --parsable --hold -o /dev/null");
        String script = run("scontrol write batch_script " + id + " -; scancel " + id);

        assertEquals(hasProxy, script.contains("fulcrum-slurm"), script);
    }

    @Test
    void jobThatAJobHasSubmittedStaysSeparate() throws IOException {
        String inner =
                "sbatch --parsable -w n1 -o /dev/null --wrap 'touch runs; exec sleep 600' >inner; until [ -e runs ]; do sleep 0.1; done; ";
        try (BatchJob job = new BatchJob(lab, "", inner + SCRIPT)) {
            job.migrate("n2").requireSuccess();

            assertEquals("1", BatchJob.shell(lab, "n1", "pgrep -cfx 'sleep 600'"));
            run("scancel " + job.text("inner"));
            assertEndsOn("n2", job);
        }
    }

    @Test
    void drainWaitsForRoom() throws IOException {
        try (BatchJob job = new BatchJob(lab, "", SCRIPT)) {
            String blocker = run("sbatch --parsable -w n2 --exclusive -o /dev/null --wrap 'exec sleep 600'");
            run("scontrol update NodeName=n3 State=DRAIN Reason=test; until squeue -h -t R -o %A | grep -qx " + blocker
                    + "; do sleep 0.2; done");

            Lab.CommandResult late =
                    lab.exec("n3", TIMEOUT, "fulcrum", "drain", "n1", "--jobs", "--wait", "--deadline", "8s");
            assertNotEquals(0, late.status());
            assertContains("continues until Slurm has room", late.text() + late.errors());

            run("scancel " + blocker + "; fulcrum drain n1 --jobs --wait");
            assertEndsOn("n2", job);
        } finally {
            run("scontrol update NodeName=n3 State=RESUME");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-c 1 | srun sh -c 'touch ready; exec sleep 600' | has a running srun",
                "--export=ALL,SLURM_STEPMGR=n1 | touch ready; sleep 600; srun true | unset SLURM_STEPMGR",
                "-N 2 -w n1,n2 | touch ready; exec sleep 600 | has several nodes",
                "--open-mode truncate | touch ready; exec sleep 600 | would lose its output"
            })
    void preflightNamesWhyAJobStays(String options, String script, String reason) throws IOException {
        try (BatchJob job = new BatchJob(lab, options, script)) {
            Lab.CommandResult refused = job.migrate("n3");

            assertTrue((refused.text() + refused.errors()).contains(reason), refused.text() + refused.errors());
            assertEquals("RUNNING 0", job.field("State", "RestartCnt"));
        }
    }

    @Test
    void nodeWithAnUnmanagedJobCannotBeSwitchedOff() {
        String id = run("salloc --no-shell -w n1 2>&1 | sed -n 's/.*Granted job allocation //p'");
        try {
            Lab.CommandResult late =
                    lab.exec("n3", TIMEOUT, "fulcrum", "drain", "n1", "--jobs", "--wait", "--deadline", "3s");

            assertTrue(
                    (late.text() + late.errors()).contains("Slurm still has an allocation"),
                    late.text() + late.errors());
        } finally {
            run("scancel " + id);
        }
    }

    /** Removes the lab's own integration, and runs the commands of the manual with the lab's paths. */
    @Test
    void manualLeadsToAMovedJob() throws IOException {
        Path repository = Path.of(System.getProperty("fulcrum.test.repository", ""));
        Path slurm = lab.stateDirectory().resolve("slurm");
        Path share = Files.createDirectory(slurm.resolve("share"));
        Files.move(slurm.resolve("job_submit.lua"), share.resolve("job_submit.lua"));
        run("sed -i '/^JobSubmitPlugins\\|^JobFileAppend\\|^Prolog/d' $SLURM_CONF; scontrol reconfigure");
        String commands = Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(Files.readString(repository.resolve("docs/administrators/slurm.md")))
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining())
                .replace("/usr/share/fulcrum/slurm", share.toString())
                .replace("/etc/slurm", slurm.toString())
                .replace("/usr/bin/", lab.stateDirectory() + "/bin/");

        String output = BatchJob.shell(lab, "n3", "set -e; cd " + share + "\n" + commands);

        assertTrue(
                Pattern.compile("(?s)no setting keeps.*no job would notice.* R .*begins.*ends on n[23]")
                        .matcher(output)
                        .find(),
                output);
    }
}
