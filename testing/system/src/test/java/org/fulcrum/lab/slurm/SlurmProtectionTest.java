package org.fulcrum.lab.slurm;

import static org.fulcrum.lab.slurm.BatchJob.PAUSE;
import static org.fulcrum.lab.slurm.BatchJob.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Takes the allocations of protected jobs away in all ways. Each job must count every step once. */
@EnabledIf(
        value = "org.fulcrum.lab.slurm.BatchJob#machineHasCgroupV1",
        disabledReason = "these tests read the files of cgroup v1")
@SecondTier
class SlurmProtectionTest extends SlurmSite {

    private static final String PROTECT = "--export ALL,FULCRUM_PROTECT=01:00:00 ";

    /** Step N waits for the file goN, which the job does not change. */
    private static final String STEPS = "trap 'echo term >>traps; exit 3' TERM; echo 0 >sum; touch ready; "
            + "for i in 1 2; do until [ -e go$i ]; do sleep 0.05; done; echo $(($(<sum) + i)) >next; mv next sum; mkdir step$i; echo $i; done; "
            + "until [ -e go ]; do sleep 0.05; done; exit 5";

    private final Path store = lab.stateDirectory().resolve("checkpoints/t-slurm-protection");

    SlurmProtectionTest() {
        super("t-slurm-protection");
    }

    /** Returns a job that has made its first step before its checkpoint, and its second one after it. */
    private BatchJob start(String options) throws IOException {
        BatchJob job = new BatchJob(lab, PROTECT + "-e out " + options, STEPS);
        step(job, 1);
        run("fulcrum checkpoint " + job.name());
        step(job, 2);
        return job;
    }

    private static void step(BatchJob job, int number) throws IOException {
        Files.writeString(job.file("go" + number), "");
        Waits.until(
                "step " + number,
                TIMEOUT,
                () -> job.text("out").endsWith(Integer.toString(number)),
                () -> job.text("out"));
    }

    private void awaitProtected(BatchJob job, int restarts) {
        awaitText("state=protected,restarts=" + restarts, "squeue -h -O admin_comment:200 -j " + job.id());
        awaitText("its last checkpoint is", "fulcrum jobs --state running " + job.name());
    }

    private static void assertRanOnce(BatchJob job) throws IOException {
        job.resume();
        job.awaitFields("FAILED 5:0", "State", "exit_code");
        assertEquals(List.of(job.id(), "3", ""), List.of(job.text("starts"), job.text("sum"), job.text("traps")));
        assertEquals(
                List.of("1", "2"),
                job.text("out")
                        .lines()
                        .filter(line -> !line.matches("(fulcrum|slurmstepd)\\b.*"))
                        .toList());
    }

    /** Runs before the check for leftovers. */
    @AfterEach
    void removeRolledBackFiles() {
        run("rm -rf " + store + "/rolled-back-*");
    }

    @Test
    void jobContinuesAfterTheFailureOfItsNode() throws IOException {
        try (BatchJob job = start("-t 20")) {
            lab.off("n1");
            try {
                run("scontrol update NodeName=n1 State=DOWN Reason=test");
                awaitProtected(job, 1);
                assertEquals("20:00", job.field("TimeLimit"));
                assertRanOnce(job);
                assertContains("from its last checkpoint", job.text("out"));
            } finally {
                lab.on("n1");
            }
        }
    }

    @Test
    void copyEndsIfOnlyItsSlurmdHasDied() throws IOException {
        try (BatchJob job = start("")) {
            BatchJob.shell(lab, "n1", "kill -STOP $(cat /tmp/slurmd.pid)");
            try {
                run("scontrol update NodeName=n1 State=DOWN Reason=test; scontrol update JobId=" + job.id()
                        + " ReqNodeList= StartTime=now");
                awaitProtected(job, 1);
                awaitOutput("", "n1", "pgrep -l fulcrum-keeper");
                assertRanOnce(job);
            } finally {
                BatchJob.shell(
                        lab, "n1", "kill -CONT $(cat /tmp/slurmd.pid); scontrol update NodeName=n1 State=RESUME");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0, true", "60, false"})
    void jobContinuesAfterItsPreemption(int graceSeconds, boolean rollsBack) throws IOException {
        try (Closeable _ = allowPreemption(graceSeconds);
                BatchJob job = start("-p low -c 2 -t 20")) {
            String urgent = job.submit("-p high -J filler -o /dev/null --wrap 'touch urgent; exec sleep 600'");
            job.await("urgent");
            run("scancel " + urgent);
            awaitProtected(job, 1);
            assertRanOnce(job);
            assertEquals(rollsBack, job.text("out").contains("from its last checkpoint"), job.text("out"));
        }
    }

    /** The proxy gets no answer, so the script gets the signal. */
    @Test
    void rollbackUndoesTheTrapIfTheRuntimeIsDownDuringARequeue() throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, "n1");
        try (BatchJob job = start("")) {
            runtime.kill();
            run("scontrol requeue " + job.id());
            job.await("traps");
            runtime.restartAfterEnd(SharedLab.NODES);
            awaitProtected(job, 1);
            assertRanOnce(job);
        }
    }

    @Test
    void proxyWaitsForTheRuntimeOfItsNewNodeAndLateLinesOfSlurmAreNoConflict() throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, "n2");
        try (BatchJob job = start("")) {
            runtime.kill();
            run("scontrol requeuehold " + job.id());
            job.awaitFields("PENDING", "State");
            run("sleep 12; echo 'slurmstepd: error: late' >>" + job.file("out"));
            run("scontrol update JobId=" + job.id()
                    + " ReqNodeList=n2 StartTime=now; scontrol update NodeName=n1,n3 State=DRAIN Reason=test; scontrol release "
                    + job.id());
            job.awaitFields("RUNNING n2", "State", "NodeList");
            run("sleep 3; scancel --batch --signal WINCH " + job.id()
                    + "; scontrol update NodeName=n1,n3 State=RESUME");
            runtime.restartAfterEnd(SharedLab.NODES);
            awaitProtected(job, 1);
            assertRanOnce(job);
        }
    }

    @Test
    void jobIsHeldIfAnotherProgramHasWrittenToItsOutput() throws IOException {
        try (BatchJob job = start("")) {
            run("scontrol requeuehold " + job.id());
            job.awaitFields("PENDING", "State");
            run("sleep 12; echo foreign >>" + job.file("out"));
            assertContains("see `fulcrum events`", attempt("fulcrum resume " + job.name()));
            awaitText("out has changed after the job had stopped", "fulcrum events");
            job.awaitFields("PENDING 2", "State", "RestartCnt");
            run("fulcrum resume --force " + job.name());
            awaitProtected(job, 2);
            assertRanOnce(job);
        }
    }

    @Test
    void jobIsHeldAfterThreeRestartsFromOneCheckpoint() throws IOException {
        try (BatchJob job = start("")) {
            for (int restarts = 1; restarts <= 3; restarts++) {
                run("scontrol requeue " + job.id());
                awaitProtected(job, restarts);
            }
            run("scontrol requeue " + job.id());
            awaitText("it is held in Slurm", "fulcrum jobs");
            job.awaitFields("PENDING 5", "State", "RestartCnt");
            run("fulcrum resume " + job.name());
            assertRanOnce(job);
        }
    }

    @ParameterizedTest
    @CsvSource({"scancel, CANCELLED", "scontrol update EndTime=now+2 JobId=, TIMEOUT"})
    void jobEndsForGoodWithItsTrap(String command, String state) throws IOException {
        try (BatchJob job = start("-t 20")) {
            run(command + (command.endsWith("=") ? "" : " ") + job.id());
            job.awaitFields(state, "State");
            assertEquals("term", job.text("traps"));
            assertEquals(
                    3, lab.exec("n3", TIMEOUT, "fulcrum", "wait", job.name()).status());
        }
    }

    @Test
    void checkpointOfAJobThatWaitsOutlivesScancelUntilItIsKilled() throws IOException {
        try (BatchJob job = start("")) {
            run("scontrol requeuehold " + job.id());
            awaitText("it is held in Slurm", "fulcrum jobs");
            run("scancel " + job.id());
            awaitText("it was cancelled in Slurm", "fulcrum jobs");
            run("fulcrum kill " + job.name());
            awaitOutput("", "n3", "ls " + store);
        }
    }

    @Test
    void jobStaysProtectedAfterASuspensionAMoveAndAHibernation() throws IOException {
        try (BatchJob job = start("-t 20 --array 7")) {
            run("scontrol suspend " + job.id() + "; sleep 13");
            assertContains("it is suspended", attempt("fulcrum checkpoint " + job.name()));
            run("scontrol resume " + job.id());
            awaitText("has a new checkpoint", "fulcrum checkpoint " + job.name());
            assertEquals(
                    2,
                    lab.json("n3", "jobs", job.name())
                            .getAsJsonArray()
                            .get(0)
                            .getAsJsonObject()
                            .get("epoch")
                            .getAsInt());
            job.migrate("n2").requireSuccess();
            awaitProtected(job, 1);
            run("fulcrum hibernate " + job.name() + "; fulcrum resume " + job.name());
            awaitProtected(job, 2);
            run("scontrol requeue " + job.id());
            awaitProtected(job, 3);
            assertRanOnce(job);
        }
    }

    @Test
    void restartOfOneTaskKeepsTheLinesOfAnotherInTheirCommonOutput() throws IOException {
        try (BatchJob job = new BatchJob(lab, "", PAUSE)) {
            String array = job.submit(
                    PROTECT
                            + "--array 1-2 -o all -e err%a --wrap 'echo own >&2; echo task $SLURM_ARRAY_TASK_ID; until [ -e go ]; do sleep 0.05; done'");
            Waits.until("both tasks run", TIMEOUT, () -> job.text("all").lines().count() == 2, () -> job.text("err1"));
            run("scontrol requeue " + array + "_1");
            Waits.until(
                    "the task restarts",
                    TIMEOUT,
                    () -> job.text("err1").contains("from its last checkpoint"),
                    () -> job.text("err1"));
            job.resume();
            awaitOutput("", "n3", "squeue -h");
            assertEquals(
                    List.of("task 1", "task 1", "task 2"),
                    job.text("all").lines().sorted().toList());
            assertEquals(1, job.text("err1").lines().filter("own"::equals).count());
            assertContains("share their output", job.text("err1"));
        }
    }

    @Test
    void jobThatHasUsedSrunReportsThatItStartsAgain() throws IOException {
        try (BatchJob job = new BatchJob(lab, PROTECT, "trap 'echo term >>traps; exit' TERM; s''run true; " + PAUSE)) {
            awaitText("runs unprotected; warning: it has used srun", "fulcrum events");
            run("scontrol requeue " + job.id());
            job.awaitFields("PENDING", "State");
            run("sleep 1; scontrol update StartTime=now JobId=" + job.id());
            Waits.until(
                    "the script starts again",
                    TIMEOUT,
                    () -> job.text("starts").lines().count() == 2,
                    () -> job.text("err"));
            assertEquals("term", job.text("traps"));
            assertContains("has no usable checkpoint, so its script starts from the beginning", job.text("err"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1h,FULCRUM_NETWORK=off | -N 2 -w n1,n2 | it has several nodes, but no job network",
                "1h | --no-requeue | submit it with --requeue",
                "1h | --open-mode truncate | would truncate its output",
                "10 | | take a time from 1s to 30d",
                "1/h | | must be a time such as 10m",
                "1h,FULCRUM_PROTECT_EXCEPT=log:/ | | paths of at most 1,024 bytes, and not /"
            })
    void outputNamesWhyAJobIsUnprotected(String value, @Nullable String options, String cause) throws IOException {
        try (BatchJob job = new BatchJob(
                lab, "--export ALL,FULCRUM_PROTECT=" + value + " " + Objects.requireNonNullElse(options, ""), SCRIPT)) {
            assertContains(cause, job.text("err"));
            assertContains("the job starts, but it is unprotected", job.text("err"));
            assertContains(job.name(), run("fulcrum jobs --state running"));
            assertFalse(job.field("admin_comment").contains("fulcrum:job"));
            job.resume();
            job.awaitFields("FAILED 5:0", "State", "exit_code");
        }
    }

    @Test
    void directoryThatTheScriptCreatesIsLeftOutOfTheRollback() throws IOException {
        String logs = "results/" + "a".repeat(200);
        String script = "#FULCRUM --protect=1h --protect-except=" + logs + "\nmkdir -p " + logs + "; " + PAUSE
                + "echo line | tee -a " + logs + "/log >>rolled-back; touch written; sleep 600";
        try (BatchJob job = new BatchJob(lab, "", script)) {
            run("fulcrum checkpoint " + job.name());
            job.resume();
            job.await("written");
            run("scontrol requeue " + job.id());
            awaitOutput("line\nline", "n3", "cat " + job.file(logs + "/log"));
            awaitOutput("line", "n3", "cat " + job.file("rolled-back"));
        }
    }

    @Test
    void sbatchWarnsAboutAProtectedJobWithoutTheProxy() {
        assertContains(
                "the job will be unprotected",
                attempt(
                        "scancel $(FULCRUM_PROTECT=1h FULCRUM_PROXY=off sbatch --parsable --hold -o /dev/null --wrap true)"));
    }

    @Test
    void jobWithoutSrunGetsANetworkOnlyFromItsPartition() throws IOException {
        String script = "echo ${FULCRUM_NODES:-none}; " + PAUSE;
        try (BatchJob job = new BatchJob(lab, PROTECT, script)) {
            assertEquals("none", job.text("out"));
        }
        try (Closeable _ = configureNode("n1", "slurm.movable=all");
                BatchJob job = new BatchJob(lab, PROTECT, script)) {
            assertEquals("n1", job.text("out"));
            awaitText("its last checkpoint is", "fulcrum jobs " + job.name());
        }
    }
}
