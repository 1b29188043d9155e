package org.fulcrum.lab.slurm;

import static org.fulcrum.lab.slurm.BatchJob.PAUSE;
import static org.fulcrum.lab.slurm.BatchJob.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.fulcrum.lab.LammpsDumps;
import org.fulcrum.lab.Mpi;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes the allocations of protected jobs with a job network away. Each task must leave one line per step. */
@Tag("runtime.job")
@Tag("native-btl.guard")
@SecondTier
class SlurmProtectedStepsTest extends SlurmSite {
    private static final String PROTECT = "--export ALL,FULCRUM_PROTECT=1h";

    /** The tasks of step N wait for the file goN, which the job does not change. */
    private static final String STEPS = "trap 'echo term >>traps; exit 3' TERM; touch ready; for i in 1 2 3; do "
            + "srun bash -c \"trap 'echo term >>traps; exit 3' TERM; echo $i >>lines\\$SLURM_PROCID; "
            + "until [ -e go$i ]; do sleep 0.1; done\" & wait $! || exit; done";

    /** Like {@link #STEPS}, in one MPI job. A rank computes the number of its next step from those of all ranks. */
    private static final String RANKS = """
            #include <mpi.h>
            #include <stdio.h>
            #include <unistd.h>
            int main(void) {
                char name[32];
                int rank, size, sum;
                MPI_Init(NULL, NULL);
                MPI_Comm_rank(MPI_COMM_WORLD, &rank);
                MPI_Comm_size(MPI_COMM_WORLD, &size);
                for (int step = 1; step <= 3; step++) {
                    MPI_Allreduce(&step, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
                    sprintf(name, "lines%d", rank);
                    FILE *lines = fopen(name, "a");
                    fprintf(lines, "%d\\n", sum / size);
                    fclose(lines);
                    for (sprintf(name, "go%d", step); access(name, F_OK) != 0;)
                        usleep(100000);
                }
                return MPI_Finalize();
            }
            """;

    SlurmProtectedStepsTest() {
        super("t-slurm-protected-steps");
    }

    /** Returns a job that has got its checkpoint in its first step, and is now in its second step. */
    private BatchJob start(int nodes, String options) throws IOException {
        return start(nodes, options, STEPS);
    }

    private BatchJob start(int nodes, String options, String script) throws IOException {
        BatchJob job = new BatchJob(lab, PROTECT + (nodes == 1 ? " " : " -w n1,n2 -N2 -n2 ") + options, script);
        awaitLines(job, nodes, "1");
        checkpoint(job);
        Files.writeString(job.file("go1"), "");
        awaitLines(job, nodes, "1\n2");
        return job;
    }

    private void checkpoint(BatchJob job) {
        awaitText("has a new checkpoint", "fulcrum checkpoint " + job.name());
    }

    private static void awaitLines(BatchJob job, int tasks, String lines) {
        for (int task = 0; task < tasks; task++) {
            String file = "lines" + task;
            Waits.until(file + " has " + lines, TIMEOUT, () -> job.text(file).equals(lines), () -> job.text("err"));
        }
    }

    private void awaitProtected(BatchJob job, int restarts) {
        awaitText("state=protected,restarts=" + restarts, "squeue -h -O admin_comment:200 -j " + job.id());
        awaitText("its last checkpoint is", "fulcrum jobs --state running " + job.name());
    }

    private static void assertRanOnce(BatchJob job, int tasks) throws IOException {
        Files.writeString(job.file("go2"), "");
        // MPICH 4.0 can hang if one rank calls MPI_Finalize while the other is still in MPI_Allreduce.
        awaitLines(job, tasks, "1\n2\n3");
        Files.writeString(job.file("go3"), "");
        job.awaitFields("COMPLETED", "State");
        assertEquals(List.of(job.id(), ""), List.of(job.text("starts"), job.text("traps")));
        for (int task = 0; task < tasks; task++) {
            assertEquals("1\n2\n3", job.text("lines" + task));
        }
    }

    /** Runs before the check for leftovers. */
    @AfterEach
    void removeRolledBackFiles() {
        run("rm -rf " + lab.stateDirectory() + "/checkpoints/*/rolled-back-*");
    }

    @ParameterizedTest
    @CsvSource({"1, n1", "2, n1", "2, n2"})
    void stepsContinueAfterTheFailureOfANode(int nodes, String failed) throws IOException {
        try (BatchJob job = start(nodes, "-t 20")) {
            assertSurvivesFailure(failed, job, nodes);
        }
    }

    @ParameterizedTest
    @CsvSource({"OPEN_MPI_4, n1", "OPEN_MPI_4, n2", "MPICH, n1", "MPICH, n2"})
    void mpiJobContinuesAfterTheFailureOfANode(Mpi mpi, String failed) throws IOException {
        Files.writeString(lab.stateDirectory().resolve("ranks.c"), RANKS);
        run("cd " + lab.stateDirectory() + "; " + mpi.command("mpicc") + " -o ranks ranks.c");
        try (BatchJob job = start(2, "-t 20", "touch ready; " + mpi.command("mpirun") + " ../ranks")) {
            assertSurvivesFailure(failed, job, 2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void lammpsWritesTheDumpsOfAnUndisturbedRun(String failed) throws IOException {
        String script = "export OMPI_MCA_mpi_yield_when_idle=1; touch ready\n" + LammpsDumps.script(lab) + PAUSE;
        try (BatchJob job = new BatchJob(lab, PROTECT + " -w n1,n2 -N2 -n2 -t 20", script)) {
            job.await(LammpsDumps.EARLY_DUMP);
            checkpoint(job);
            job.await(LammpsDumps.LATER_DUMP);
            try (Closeable _ = failNode(failed)) {
                awaitProtected(job, 1);
                job.resume();
                job.awaitFields("COMPLETED", "State");
                assertEquals(List.of(job.id(), LammpsDumps.OUTPUT), List.of(job.text("starts"), job.text("out")));
            }
        }
    }

    /** Cuts the power of a node, and reports the failure to Slurm. Closing the result boots the node. */
    private Closeable failNode(String node) {
        lab.off(node);
        run("scontrol update NodeName=" + node + " State=DOWN Reason=test");
        return () -> lab.on(node);
    }

    /** The job must keep its priority, and so its place in the queue. */
    private void assertSurvivesFailure(String failed, BatchJob job, int nodes) throws IOException {
        String priority = job.field("PriorityLong");
        try (Closeable _ = failNode(failed)) {
            awaitProtected(job, 1);
            assertEquals(priority, job.field("PriorityLong"));
            assertRanOnce(job, nodes);
            assertContains("from its last checkpoint", job.text("err"));
        }
    }

    /** The lease ends long before SlurmdTimeout, so the proxy of the old allocation asks for the job first. */
    @Test
    void jobContinuesIfSlurmNoticesTheFailureAfterTheEndOfTheLease() throws IOException {
        try (BatchJob job = start(2, "")) {
            lab.off("n2");
            try {
                awaitText(job.name(), "fulcrum jobs --state stored");
                assertEquals("RUNNING 0", job.field("State", "RestartCnt"));
                run("scontrol update NodeName=n2 State=DOWN Reason=test");
                awaitProtected(job, 1);
                assertRanOnce(job, 2);
            } finally {
                lab.on("n2");
            }
        }
    }

    @Test
    void jobContinuesAfterTheEndOfItsHolders() throws IOException {
        try (BatchJob job = start(2, "")) {
            run("scancel --signal=KILL " + job.id() + ".0");
            awaitText(job.name(), "fulcrum jobs --state stored");
            awaitProtected(job, 1);
            assertRanOnce(job, 2);
        }
    }

    /** The hold keeps Fulcrum from setting the number of nodes before Slurm has started the job on one node. */
    @Test
    void jobGetsItsNumberOfNodesAgain() throws IOException {
        try (BatchJob job = start(2, "")) {
            run("scontrol requeuehold " + job.id());
            job.awaitFields("PENDING", "State");
            run("sleep 1; scontrol update JobId=" + job.id()
                    + " ReqNodeList= NumNodes=1-1 StartTime=now; scontrol release " + job.id());
            awaitProtected(job, 2);
            assertEquals("2", job.field("NumNodes"));
            assertRanOnce(job, 2);
        }
    }

    @Test
    void jobStaysProtectedAfterADrainAndARollingReboot() throws IOException {
        try (BatchJob job = start(2, "-t 20")) {
            try {
                run("fulcrum drain n2 --jobs --wait");
                job.awaitFields("RUNNING n[1,3]", "State", "NodeList");
                awaitProtected(job, 1);
            } finally {
                run("fulcrum undrain n2");
            }
            lab.exec("n3", Duration.ofMinutes(5), "fulcrum", "reboot", "n1", "--hibernate", "--wait")
                    .requireSuccess();
            awaitProtected(job, 2);
            run("scontrol requeue " + job.id());
            awaitProtected(job, 3);
            assertRanOnce(job, 2);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 60})
    void tasksOfAPreemptedJobGetNoSigterm(int graceSeconds) throws IOException {
        try (Closeable _ = configure(
                        "PreemptType=preempt/partition_prio",
                        "PreemptMode=REQUEUE",
                        "PartitionName=low Nodes=n1,n2 PriorityTier=0 GraceTime=" + graceSeconds);
                BatchJob job = start(2, "-t 20 -p low")) {
            job.submit("-w n1 --exclusive -J filler -o /dev/null --wrap 'touch urgent'");
            job.await("urgent");
            awaitProtected(job, 1);
            assertRanOnce(job, 2);
            assertEquals(graceSeconds == 0, job.text("err").contains("from its last checkpoint"), job.text("err"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void stepsContinueAfterTwoRequeues(int nodes) throws IOException {
        try (BatchJob job = start(nodes, "")) {
            assertEquals("fulcrum-parts", run("squeue -h -s -o %j -j " + job.id() + " | grep -vx batch"));
            run("scontrol requeue " + job.id());
            awaitProtected(job, 1);
            awaitLines(job, nodes, "1\n2");
            checkpoint(job);
            run("scontrol requeue " + job.id());
            awaitProtected(job, 2);
            assertRanOnce(job, nodes);
            awaitOutput("", "n1", "ls -d /tmp/slurm-j-* /tmp/fulcrum-job-*/slurm-j-*");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void scancelEndsTheJobAndRemovesItsCheckpoint(int nodes) throws IOException {
        try (BatchJob job = start(nodes, "")) {
            run("scancel " + job.id());
            job.awaitFields("CANCELLED", "State");
            assertContains("term", job.text("traps"));
            awaitOutput("", "n3", "ls " + lab.stateDirectory() + "/checkpoints/*");
            awaitText(" ended ", "fulcrum jobs " + job.name());
        }
    }

    /** During either prolog, srun has the credential or the timeout of a step that has not started. */
    @ParameterizedTest
    @ValueSource(strings = {"--prolog", "--task-prolog"})
    void checkpointWaitsUntilAStepHasStarted(String option) throws IOException {
        String script = "printf '#!/bin/sh\\n%s\\n' '" + PAUSE + "' >prolog; chmod +x prolog\nsrun " + option
                + " $PWD/prolog sleep 600";
        try (BatchJob job = new BatchJob(lab, PROTECT, script)) {
            assertContains("a job step is starting", attempt("fulcrum checkpoint " + job.name()));
            job.resume();
            checkpoint(job);
        }
    }

    @Test
    void jobWithPendingStepsGetsCheckpointsAndRestarts() throws IOException {
        String script = "for i in $(seq 12); do srun --exact -n1 -o /dev/null sh -c \"echo $i >>lines; " + PAUSE
                + "\" & done; wait";
        try (BatchJob job = new BatchJob(lab, PROTECT, script)) {
            // The srun of the running step has a child.
            awaitOutput("13", "n1", "pgrep -cf '^[^ ]*/real/bin/srun'");
            checkpoint(job);
            run("fulcrum checkpoint " + job.name() + "; scontrol requeue " + job.id());
            awaitProtected(job, 1);
            job.resume();
            job.awaitFields("COMPLETED", "State");
            assertEquals(run("seq 12"), run("sort -n " + job.file("lines")));
        }
    }

    /** A mount gives the node a directory that only a driver could create. */
    @Test
    void userMustChooseBetweenProtectionAndRdma() throws IOException {
        String script = "srun true; " + PAUSE;
        BatchJob.shell(lab, "n1", "mount -t tmpfs none /sys/class && cd /sys/class && mkdir -p net infiniband/mlx5_0");
        try {
            try (BatchJob job = new BatchJob(lab, PROTECT, script)) {
                assertContains(
                        "hides the node's RDMA",
                        job.text("err").lines().findFirst().orElse(""));
                assertContains("it is unprotected", job.text("err"));
            }
            try (BatchJob job = new BatchJob(lab, PROTECT + ",FULCRUM_NETWORK=on", script)) {
                checkpoint(job);
                assertFalse(job.text("err").contains("RDMA"), job.text("err"));
            }
        } finally {
            BatchJob.shell(lab, "n1", "umount -l /sys/class");
        }
    }
}
