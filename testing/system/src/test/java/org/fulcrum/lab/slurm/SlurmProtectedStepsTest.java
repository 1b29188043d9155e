package org.fulcrum.lab.slurm;

import static org.fulcrum.lab.slurm.BatchJob.PAUSE;
import static org.fulcrum.lab.slurm.BatchJob.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.MostlyWaits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes the allocations of protected jobs with a job network away. Each task must leave one line per step. */
@MostlyWaits
@Tag("runtime.job")
@Tag("native-btl.guard")
class SlurmProtectedStepsTest extends SlurmSite {
    private static final String PROTECT = "--export ALL,FULCRUM_PROTECT=1h";

    /** The tasks of step N wait for the file goN, which the job does not change. */
    private static final String STEPS = "trap 'echo term >>traps; exit 3' TERM; touch ready; for i in 1 2 3; do "
            + "srun bash -c \"trap 'echo term >>traps; exit 3' TERM; echo $i >>lines\\$SLURM_PROCID; "
            + "until [ -e go$i ]; do sleep 0.1; done\" & wait $! || exit; done";

    SlurmProtectedStepsTest() {
        super("t-slurm-protected-steps");
    }

    /** Returns a job that has got its checkpoint in its first step, and is now in its second step. */
    private BatchJob start(int nodes, String options) throws IOException {
        BatchJob job = new BatchJob(
                lab, PROTECT + (nodes == 1 ? " " : " -w n1,n2 -N2 -n2 ") + options, STEPS);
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
    @CsvSource({"1, n1"})
    void stepsContinueAfterTheFailureOfANode(int nodes, String failed) throws IOException {
        try (BatchJob job = start(nodes, "-t 20")) {
            lab.off(failed);
            try {
                run("scontrol update NodeName=" + failed + " State=DOWN Reason=test");
                awaitProtected(job, 1);
                assertRanOnce(job, nodes);
                assertContains("from its last checkpoint", job.text("err"));
            } finally {
                lab.on(failed);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1})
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
    @ValueSource(ints = {1})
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
                assertContains("hides the node's RDMA", job.text("err").lines().findFirst().orElse(""));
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
