package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.mpi.LockedCounter;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives jobs with a job network new allocations. */
@Tag("runtime.job")
@Tag("native-btl.part")
@SecondTier
class SlurmPartsTest extends SlurmSite {
    private static final String WITH_NETWORK = "--export=ALL,FULCRUM_NETWORK=on ";
    private static final String TWO_NODES = WITH_NETWORK + "-w n1,n2 -N2 -n2";

    /** One step waits on all nodes, and a second one follows. */
    private static final String STEPS =
            "srun bash -c 'trap \"touch signal$SLURM_PROCID\" USR1; touch ready$SLURM_PROCID; until [ -e go ]; do sleep 0.1; done; echo $SLURMD_NODENAME' >first & "
                    + "until [ $(ls ready[0-9] 2>/dev/null | wc -l) = $SLURM_NTASKS ]; do sleep 0.1; done; touch ready; wait $! && "
                    + "srun printenv SLURMD_NODENAME SLURM_JOB_ID | cat - first | sort | xargs";

    SlurmPartsTest() {
        super("t-slurm-parts", "--nodes", "3");
    }

    private void assertEnds(String nodes, String output, BatchJob job) throws IOException {
        job.awaitFields("RUNNING " + nodes, "State", "NodeList");
        job.resume();
        job.awaitFields("COMPLETED", "State");
        assertEquals(List.of(job.id(), output.replace("ID", job.id())), List.of(job.text("starts"), job.text("out")));
    }

    @Test
    void jobWithOneNodeMovesDuringItsSrun() throws IOException {
        try (Closeable _ = configureNode("n1", "slurm.movable=all");
                BatchJob job = new BatchJob(lab, "-n1", STEPS)) {
            job.migrate("n2").requireSuccess();
            assertEnds("n2", "ID n1 n1", job);
            awaitOutput("", "n1", "ls -d /tmp/slurm-j-* /tmp/fulcrum-job-*/slurm-j-*");
        }
    }

    @Test
    void jobWithTwoNodesReplacesEachAndKeepsItsLimitsAndSignals() throws IOException {
        try (BatchJob job = new BatchJob(lab, TWO_NODES, STEPS)) {
            run("fulcrum migrate --job " + job.name() + "/n2 n3");
            // The order answers only when the further part has resumed.
            lab.exec("n3", "pgrep", "-u", "nobody", "-f", "touch ready").requireSuccess();
            job.awaitFields("RUNNING n[1,3]", "State", "NodeList");
            awaitText("/job_" + job.id() + "/", "cat /proc/$(pgrep -u nobody -f 'touch ready')/cgroup");
            run("fulcrum drain n1 --jobs --wait");
            awaitText("running", "fulcrum jobs " + job.name());
            run("scancel --signal=USR1 " + job.id());
            job.await("signal0");
            job.await("signal1");
            assertEnds("n[2-3]", "ID ID n1 n1 n2 n2", job);
        }
    }

    @Test
    void jobWithTwoNodesHibernatesAndResumes() throws IOException {
        try (BatchJob job = new BatchJob(lab, TWO_NODES, STEPS)) {
            run("fulcrum hibernate " + job.name());
            awaitOutput("", "n2", "pgrep -lu nobody");
            run("fulcrum resume " + job.name());
            assertEnds("n[1-2]", "ID ID n1 n1 n2 n2", job);
        }
    }

    @SecondTier
    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void lockOfOnePartSurvivesAHandover(String holder) throws IOException {
        try (BatchJob job = new BatchJob(lab, TWO_NODES, LockedCounter.script(holder, "writer", "posix", "blocks"))) {
            run("fulcrum migrate --job " + job.name() + "/n2 n3");
            assertEnds("n[1,3]", LockedCounter.RIGHT, job);
        }
    }

    @Test
    void storedPartResumesIfTheFirstPartStays() throws IOException {
        try (BatchJob job = new BatchJob(lab, TWO_NODES, STEPS)) {
            new NodeRuntime(lab, "n1").setFaultPoint("JOB_FROZEN", "error");
            assertEquals(
                    1,
                    lab.exec("n3", BatchJob.TIMEOUT, "fulcrum", "hibernate", job.name())
                            .status());
            assertEnds("n[1-2]", "ID ID n1 n1 n2 n2", job);
        }
    }

    @Test
    void jobWithTwoNodesLivesThroughARebootOfBothOnAFullCluster() throws IOException {
        try (BatchJob job = new BatchJob(lab, TWO_NODES, STEPS)) {
            List<String> boots = List.of(lab.bootOf("n1"), lab.bootOf("n2"));
            fillCluster(20);
            lab.exec("n3", Duration.ofMinutes(8), "fulcrum", "reboot", "n[1-2]", "--hibernate", "--wait")
                    .requireSuccess();
            awaitText("running", "fulcrum jobs " + job.name());

            assertTrue(Collections.disjoint(boots, List.of(lab.bootOf("n1"), lab.bootOf("n2"))));
            assertEnds(job.field("NodeList"), "ID ID n1 n1 n2 n2", job);
        }
    }

    @Test
    void jobWithTwoNodesStaysOutOfAReservation() throws IOException {
        try (BatchJob job = new BatchJob(lab, TWO_NODES + " -t 20", STEPS)) {
            run(
                    "scontrol create reservation ReservationName=course Nodes=n3 Users=root StartTime=now+10minutes Duration=60");
            String answer = attempt(AS_USER + "fulcrum migrate --job " + job.name() + "/n2 n3");
            run("scontrol delete ReservationName=course");
            assertContains("outside of reservations", answer);
            assertContains(
                    "only for a job that changes", attempt(AS_USER + "sbatch --reservation fulcrum-j-a --wrap true"));
            assertEnds("n[1-2]", "ID ID n1 n1 n2 n2", job);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void tasksOfAPreemptedJobGetSigtermOnlyIfTheJobCannotBeStored(boolean canBeStored) throws IOException {
        try (Closeable _ = configure(
                        "PreemptType=preempt/partition_prio",
                        "PreemptMode=REQUEUE",
                        "PartitionName=low Nodes=n1,n2 PriorityTier=0 GraceTime=40");
                BatchJob job = new BatchJob(
                        lab,
                        TWO_NODES + " -t 20 -p low" + (canBeStored ? "" : " --open-mode truncate"),
                        STEPS.replace("USR1", "TERM"))) {
            job.submit("-w n1 --exclusive -J filler -o /dev/null --wrap 'touch urgent'");
            job.await(canBeStored ? "urgent" : "signal1");
            if (canBeStored) {
                assertEnds("n[1-2]", "ID ID n1 n1 n2 n2", job);
                assertFalse(Files.exists(job.file("signal1")));
            } else {
                assertEquals("RUNNING 0", job.field("State", "RestartCnt"));
                job.resume();
            }
        }
    }

    /** Stores a job, and lets it end in Slurm: its next proxy is killed while the checkpoint directory is away. */
    private void failInSlurm(BatchJob job) {
        String store = run("ls -d " + lab.stateDirectory() + "/checkpoints/*");
        run("fulcrum hibernate " + job.name() + " && mv " + store + " " + store + ".away; scontrol release "
                + job.id());
        try {
            awaitOutput("1", "n1", "pgrep -cx fulcrum-witness");
            BatchJob.shell(lab, "n1", "kill -KILL $(pgrep -ox fulcrum-slurm)");
            awaitOutput("", "n3", "squeue -h");
        } finally {
            run("mv " + store + ".away " + store);
        }
    }

    @Test
    void storedJobResumesAfterItHasFailedInSlurm() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 20 -x n2,n3", SCRIPT)) {
            failInSlurm(job);
            run(AS_USER + "fulcrum resume " + job.name());
            assertEndsOn("n1", job);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, FULCRUM_PROTECT=", "1, FULCRUM_PROTECT=1h", "2, FULCRUM_NETWORK=on"})
    void newSlurmJobContinuesAJobThatSlurmHasForgotten(int nodes, String variable) throws IOException {
        String options = (nodes == 1 ? "-x n2,n3" : "-w n1,n2 -N2 -n2 -x n3") + " --export=ALL," + variable;
        try (BatchJob job = new BatchJob(lab, options, nodes == 1 ? BatchJob.PAUSE + "echo continued" : STEPS)) {
            failInSlurm(job);
            try (Closeable _ = configure("MinJobAge=2")) {
                awaitText("Invalid job id", "squeue -t all -j " + job.id());
            }
            String advice = attempt(AS_USER + "fulcrum resume " + job.name());
            assertContains("`sbatch ", advice);
            String arguments = advice.replaceFirst("(?s).*`sbatch (.*?)`.*", "$1");
            attempt("sbatch --wait -o " + job.file("foreign") + " " + arguments);
            assertContains("no stored job of this user", job.text("foreign"));

            String next = job.submit("-t 20 " + arguments);
            awaitText("running", "fulcrum jobs slurm/" + next);
            job.resume();
            awaitOutput("COMPLETED", "n3", "squeue -h -t all -o %T -j " + next);
            assertEquals(job.id(), job.text("starts"));
            assertContains(nodes == 1 ? "continued" : "n1 n1 n2 n2", job.text("out"));
        }
    }
}
