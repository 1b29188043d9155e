package org.fulcrum.lab.slurm;

import static org.fulcrum.lab.slurm.BatchJob.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.slurm.Placeholder;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Hands jobs over on a cluster whose queue would take each free processor, each turn and each licence. */
@EnabledIf(
        value = "org.fulcrum.lab.slurm.BatchJob#machineHasCgroupV1",
        disabledReason = "these tests read the files of cgroup v1")
@SecondTier
class FullSlurmTest extends SlurmSite {
    FullSlurmTest() {
        super("t-slurm-full");
    }

    @Test
    void drainGetsTheNextRoomBeforeTheQueue() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 20 -c 2 --nice=7", SCRIPT)) {
            fillCluster(600);
            run("fulcrum drain n1 --jobs --reason 'new memory'");
            awaitText("continues until Slurm has room", "fulcrum jobs");
            assertEquals("RUNNING n1 0", job.field("State", "NodeList", "RestartCnt"));
            assertContains("new memory", run("sinfo -R"));
            // Other jobs need only one processor.
            run("for id in $(squeue -h -w n2 -o %i); do scancel $id; sleep 4; done; fulcrum drain n1 --jobs --wait");
            assertEquals("7", job.field("Nice"));
            assertEndsOn("n2", job);
        }
    }

    @Test
    void undrainTakesThePlaceholderBack() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-c 2", SCRIPT)) {
            fillCluster(600);
            run("fulcrum drain n1 --jobs");
            awaitOutput("fulcrum-room-n1", "n3", "squeue -h -o %j | grep fulcrum");
            run("fulcrum undrain n1");
            awaitOutput("", "n3", "squeue -h -o %j | grep fulcrum");
            assertEndsOn("n1", job);
        }
    }

    @Test
    void storedJobOfADrainWaitsAtTheHeadOfTheQueueAndKeepsItsTime() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 20 --time-min 20 -c 2 --nice=7 --no-requeue", SCRIPT)) {
            fillCluster(600);
            long end = Long.parseLong(run("SLURM_TIME_FORMAT=%s squeue -h -o %e -j " + job.id()));
            run("fulcrum drain n1 --jobs --hibernate --wait");
            awaitText("it waits in Slurm's queue", "fulcrum jobs");
            awaitText(job.name() + " has left its allocation", "fulcrum status");
            run("for id in $(squeue -h -w n2 -o %i); do sleep 5; scancel $id; done");
            job.awaitSettled();
            long gained = Long.parseLong(run("SLURM_TIME_FORMAT=%s squeue -h -o %e -j " + job.id())) - end;
            assertTrue(gained >= 8, () -> "the job's end is " + gained + " s later");
            assertEquals("7 0", job.field("Nice", "Requeue"));
            assertNotEquals(Long.toString(Placeholder.TOP_PRIORITY), job.field("PriorityLong"));
            assertEndsOn("n2", job);
        }
    }

    @Test
    void ownerCannotEnlargeAStoredJobOfADrainButHoldsAndResumesIt() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 20 -c 2", SCRIPT)) {
            fillCluster(600);
            run("fulcrum drain n1 --jobs --hibernate --wait");
            job.awaitFields(Long.toString(Placeholder.TOP_PRIORITY), "PriorityLong");
            String update = AS_USER + "scontrol update JobId=" + job.id();
            for (String change : List.of(" NumNodes=2", " MinMemoryNode=900", " Priority=0 NumNodes=2")) {
                assertTrue(attempt(update + change).matches("(?s).*(denied|ahead of the queue).*"), change);
            }
            run(update + " Comment=mine && " + AS_USER + "scontrol hold " + job.id());
            assertEquals("1 0", job.field("NumNodes", "PriorityLong"));
            run("scancel --name filler; " + AS_USER + "fulcrum resume " + job.name() + " || true");
            job.awaitSettled();
            assertEndsOn(job.field("NodeList"), job);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"scancel ", "fulcrum kill slurm/"})
    void storedJobEndsInSlurmAndInFulcrum(String command) throws IOException {
        try (BatchJob job = new BatchJob(lab, "", SCRIPT)) {
            run("fulcrum hibernate " + job.name() + "; " + command + job.id());
            job.awaitFields("CANCELLED", "State");
            assertEquals(
                    143, lab.exec("n3", TIMEOUT, "fulcrum", "wait", job.name()).status());
        }
    }

    @Test
    void jobWhoseFileHasChangedIsHeldUntilItsUserAccepts() throws IOException {
        try (BatchJob job = new BatchJob(lab, "", "echo 1 >input; exec 7<input; " + SCRIPT)) {
            run("fulcrum hibernate " + job.name());
            Files.writeString(job.file("input"), "22");
            assertContains("see `fulcrum events`", attempt("fulcrum resume " + job.name()));
            awaitText("have changed", "fulcrum events");
            job.awaitFields("PENDING 0 2", "State", "PriorityLong", "RestartCnt");
            run("fulcrum resume --force " + job.name());
            assertEndsOn(job.field("NodeList"), job);
        }
    }

    @Test
    void taskKeepsItsTurnWhileTheControllerIsDown() throws IOException {
        try (BatchJob job = new BatchJob(lab, "--array 1-3%1", SCRIPT)) {
            try {
                CompletableFuture<Lab.CommandResult> move = holdAt("SLURM_REQUEUED", job);
                // If it stops during a requeue, Slurm 22.05 may never get the job's new index in accounting.
                awaitOutput("PENDING", "n3", "sacct -nXP -o state -j " + job.id());
                run("pid=$(cat /tmp/slurmctld.pid); kill $pid; while kill -0 $pid; do sleep 0.1; done 2>/dev/null");
                // When a later job has run, the scheduler has considered the other tasks.
                run("sleep 16; slurmctld -L " + lab.stateDirectory()
                        + "/n3/slurmctld.log; sbatch --wait -w n3 -o /dev/null --wrap true");
                String starts = job.text("starts");
                release();
                assertEquals(job.id(), starts);
                move.join().requireSuccess();
                job.resume();
                awaitOutput("3", "n3", "wc -l <" + job.file("starts"));
            } finally {
                run("scancel --name trial");
            }
        }
    }

    @Test
    void taskKeepsItsTurnInItsArray() throws IOException {
        try (BatchJob job = new BatchJob(lab, "--array 1-3%1", SCRIPT)) {
            String task = run("squeue -h -t R -o %i");
            try {
                assertContains("slurm/" + task + " ", run("fulcrum drain n1 --jobs --plan 2>&1"));
                assertEquals("", run("fulcrum drain n1 --jobs --plan 2>&1 | grep warning || true"));
                run("fulcrum migrate --job slurm/" + task + " n2");
                assertEquals(
                        List.of(task + " n2", job.id()), List.of(run("squeue -h -t R -o '%i %N'"), job.text("starts")));
            } finally {
                run("scancel --name trial");
            }
        }
    }

    @Test
    void anotherNodeQueuesAStoredTaskAndEndsTheDelayOfItsArray() throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, "n1");
        try (BatchJob job = new BatchJob(lab, "--array 1-3%1", SCRIPT)) {
            String secondTask = run("squeue -h -t R -o %F") + "_2";
            runtime.setFaultPoint("SLURM_REQUEUED", "kill");
            run("scontrol update NodeName=n[2-3] State=DRAIN Reason=test; fulcrum drain n1 --jobs --hibernate");
            runtime.awaitEnd();
            try {
                awaitText("state=queued", "squeue -h -j " + job.id() + " -O admin_comment:200");
                awaitOutput(
                        "soon",
                        "n3",
                        "[ $(SLURM_TIME_FORMAT=%s squeue -h -r -j " + secondTask
                                + " -O EligibleTime) -lt $(date -d 1min +%s) ] && echo soon");
            } finally {
                runtime.start("n2", "n3");
                run("scancel --name trial; scontrol update NodeName=n[2-3] State=RESUME");
            }
        }
    }

    @Test
    void jobKeepsItsLicence() throws IOException {
        try (Closeable _ = configure("Licenses=solver:1");
                BatchJob job = new BatchJob(lab, "-L solver", SCRIPT)) {
            String rival = job.submit("-L solver -J filler -o /dev/null --wrap 'touch rival; exec sleep 600'");
            job.migrate("n2").requireSuccess();
            run("fulcrum drain n2 --jobs --wait; fulcrum undrain n2");
            assertFalse(Files.exists(job.file("rival")));
            assertEndsOn(job.field("NodeList"), job);
            job.await("rival");
            run("scancel " + rival);
        }
    }

    @Test
    void closedPartitionRefusesAMoveAndStoresAJobThatHasLeftItsAllocation() throws IOException {
        try (BatchJob job = new BatchJob(lab, "", SCRIPT)) {
            run("scontrol update PartitionName=all State=DOWN");
            assertContains("partition all is closed", attempt("fulcrum explain --job " + job.name() + " n2"));
            run("scontrol update PartitionName=all State=UP");
            CompletableFuture<Lab.CommandResult> move = holdAt("SLURM_REQUEUED", job);
            run("scontrol update PartitionName=all State=DOWN");
            release();
            awaitText("waits for Slurm: PartitionDown", "fulcrum jobs");
            assertContains(
                    "the job is stored, and resumes where Slurm starts it",
                    move.join().errors());
            awaitOutput("", "n1", "pgrep -lu nobody");
            run("scontrol update PartitionName=all State=UP");
            job.awaitSettled();
            assertEndsOn(job.field("NodeList"), job);
        }
    }

    @Test
    void jobThatCannotBeStoredWaitsFrozenAndItsMoveCanBeCancelled() throws IOException {
        String checkpoints = lab.stateDirectory() + "/checkpoints/*";
        try (BatchJob job = new BatchJob(lab, "", SCRIPT)) {
            CompletableFuture<Lab.CommandResult> move = holdAt("SLURM_REQUEUED", job);
            run("scontrol update PartitionName=all State=DOWN; chmod 755 " + checkpoints);
            release();
            awaitText("is frozen, and waits for Slurm", "fulcrum jobs");
            awaitOutput("FROZEN", "n1", "cat /sys/fs/cgroup/freezer/fulcrum-slurm-*/freezer.state");
            run("fulcrum cancel " + job.name() + "; sleep 3; scontrol update PartitionName=all State=UP");
            assertContains("cancelled by root", move.join().errors());
            assertEndsOn("n1", job);
        } finally {
            run("chmod 1777 " + checkpoints);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "JOB_STORED, n1",
        "SLURM_STORED, n1",
        "SLURM_REQUEUED, n1",
        "SLURM_QUEUED, n1",
        "JOB_TAKEN, n2",
        "SLURM_RESUMED, n2"
    })
    void storedJobRunsOnceAlthoughARuntimeDies(String point, String failing) throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, failing);
        try (BatchJob job = new BatchJob(lab, "-t 20", SCRIPT)) {
            runtime.setFaultPoint(point, "kill");
            run("scontrol update NodeName=n[2-3] State=DRAIN Reason=test; fulcrum drain n1 --jobs --hibernate");
            if (failing.equals("n2")) {
                job.awaitFields("PENDING", "State");
                run("scontrol update NodeName=n2 State=RESUME");
            }
            runtime.awaitEnd();
            runtime.start(failing.equals("n1") ? "n2" : "n1", "n3");
            attempt("scontrol update NodeName=n2 State=RESUME");
            assertEndsOn("n2", job);
        } finally {
            run("scontrol update NodeName=n3 State=RESUME");
        }
    }

    @Test
    void movesNeitherExtendNorShortenTheTimeLimit() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 20", SCRIPT)) {
            String askEnd = "SLURM_TIME_FORMAT=%s squeue -h -o %e -j " + job.id();
            run("scontrol update JobId=" + job.id() + " EndTime=now+1130");
            long end = Long.parseLong(run(askEnd));
            job.migrate("n2").requireSuccess();
            job.migrate("n1").requireSuccess();
            assertEquals(0.0, (double) (Long.parseLong(run(askEnd)) - end), 3.0);
            assertEquals("19:00", job.field("TimeLimit"));
            run("scontrol requeue " + job.id());
            job.awaitFields("PENDING 20:00", "State", "TimeLimit");
            run("scontrol update StartTime=now JobId=" + job.id());
            Waits.until(
                    "the script starts again",
                    TIMEOUT,
                    () -> job.text("starts").lines().count() == 2,
                    () -> job.text("err"));
        }
    }

    @Test
    void jobMovesBeforeAMaintenanceAndWithoutADefaultPartition() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 10", SCRIPT)) {
            run(
                    "scontrol create reservation ReservationName=maint StartTime=now+35minutes Duration=60 Users=root Flags=maint,ignore_jobs Nodes=ALL; scontrol update PartitionName=all Default=NO");
            Lab.CommandResult moved = job.migrate("n2");
            run("scontrol delete ReservationName=maint; scontrol update PartitionName=all Default=YES");
            moved.requireSuccess();
            assertEndsOn("n2", job);
        }
    }

    @Test
    void undrainReportsADrainThatStaysInSlurm() {
        run("scontrol update NodeName=n1 State=DRAIN Reason=fan");
        assertContains("by Slurm: fan", run("fulcrum undrain n1"));
        run("scontrol update NodeName=n1 State=RESUME");
    }

    @Test
    void userCannotRenewTheLimitByClaimingARequeue() throws IOException {
        String claim = "SLURM_RESTART_COUNT=9 sh -c 'SLURM_TASK_PID=$$ exec " + lab.stateDirectory()
                + "/bin/fulcrum-slurm /bin/touch claimed'; sleep 600";
        try (BatchJob job = new BatchJob(lab, "-t 20", BatchJob.PAUSE + claim)) {
            run("scontrol update JobId=" + job.id() + " EndTime=now+1130");
            job.migrate("n2").requireSuccess();
            job.resume();
            job.await("claimed");
            assertEquals("19:00", job.field("TimeLimit"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "fulcrum hibernate slurm/$j; scontrol hold $j",
                "scontrol hold $j; fulcrum hibernate slurm/$j",
                "scontrol hold $j; fulcrum drain n1 --jobs --hibernate --wait"
            })
    void holdOfAnAdministratorOutlastsTheResumeOfAUser(String commands) throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 20", SCRIPT)) {
            run("set -e; j=" + job.id() + "; " + commands);
            assertContains("until an administrator", attempt(AS_USER + "fulcrum resume --force " + job.name()));
            assertEquals("PENDING 0", job.field("State", "PriorityLong"));
            run("scontrol release " + job.id());
            job.awaitSettled();
            assertEndsOn(job.field("NodeList"), job);
        }
    }

    /** The job is pending when its node reads it, and runs when the controller gets the update. */
    @Test
    void resumeSucceedsIfSlurmStartsTheJobBeforeItsLastUpdate() throws IOException {
        run("""
                set -e
                cp "$(command -v scontrol)" /tmp/scontrol
                cat >/tmp/late <<'END'
                #!/bin/sh
                case "$*" in *state=queued*)
                  /tmp/scontrol update PartitionName=all State=UP
                  until squeue -h -t R | grep -q .; do sleep 0.1; done
                esac
                exec /tmp/scontrol "$@"
                END
                chmod 755 /tmp/late
                mount --bind /tmp/late "$(command -v scontrol)"
                """);
        try (BatchJob job = new BatchJob(lab, "-t 20", SCRIPT)) {
            run("fulcrum hibernate " + job.name() + "; scontrol update PartitionName=all State=DOWN");
            run("fulcrum resume " + job.name());
            assertEndsOn(job.field("NodeList"), job);
        } finally {
            run("umount --lazy \"$(command -v scontrol)\"; scontrol update PartitionName=all State=UP");
        }
    }

    @ParameterizedTest
    @CsvSource({"50, 'scontrol release '", "10, fulcrum resume slurm/"})
    void storedJobKeepsANewTimeLimitButItsUserCannotRaiseIt(int minutes, String resume) throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 20", SCRIPT)) {
            String update = "scontrol update JobId=" + job.id() + " TimeLimit=";
            run("fulcrum hibernate " + job.name());
            assertContains("denied", attempt(AS_USER + update + 30));
            run((minutes < 20 ? AS_USER : "") + update + minutes + " && " + resume + job.id());
            job.awaitSettled();
            assertEquals(minutes + ":00", job.field("TimeLimit"));
        }
    }

    @Test
    void slowResumeCostsNoTime() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 2 -x n2,n3", SCRIPT)) {
            run("fulcrum hibernate " + job.name());
            new NodeRuntime(lab, "n1").setFaultPoint("JOB_TAKEN", "hold");
            run("scontrol release " + job.id());
            job.awaitFields("RUNNING 7:00", "State", "TimeLimit");
            long left = Long.parseLong(job.field("admin_comment").replaceFirst(".*left=(\\d+).*", "$1"));
            run("sleep 15");
            release();
            job.awaitSettled();
            long gained =
                    Long.parseLong(run("echo $(($(SLURM_TIME_FORMAT=%s squeue -h -o %e-%S -j " + job.id() + ")))"))
                            - left;
            assertTrue(gained >= 15 && gained < 60, () -> "the job has gained " + gained + " s");
            assertEndsOn("n1", job);
        }
    }

    @Test
    void storedJobResumesAlthoughItsTicketIsLost() throws IOException {
        try (BatchJob job = new BatchJob(lab, "", SCRIPT)) {
            run("fulcrum hibernate " + job.name() + "; scontrol update AdminComment= JobId=" + job.id());
            run("scontrol release " + job.id());
            assertEndsOn(awaitNode(job), job);
        }
    }

    private static String awaitNode(BatchJob job) {
        job.awaitFields("RUNNING", "State");
        return job.field("NodeList");
    }
}
