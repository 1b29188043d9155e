package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Mpi;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Lets jobs of MPI outlive their first nodes. n4 gives the orders. */
@SecondTier
@Tag("runtime.mailbox")
@Tag("native-btl.mpirun")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.linux")
@Tag("native-btl.part")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PartProgramsTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");

    private final Lab lab = Lab.up("t-part-programs", NODES.size());
    private final List<String> switchedOff = new ArrayList<>();

    @AfterEach
    void switchOn() {
        switchedOff.forEach(lab::on);
        switchedOff.forEach(node -> lab.fulcrum("n4", "undrain", node).requireSuccess());
        switchedOff.clear();
        PartsJob.assertNothingIsLeft(lab, NODES);
    }

    @AfterAll
    void down() {
        lab.close();
    }

    private void giveUp(PartsJob job, String... nodes) {
        job.order("cordon", String.join(",", nodes)).requireSuccess();
        for (String node : nodes) {
            job.order("drain", node, "--jobs", "--nohup", "--wait").requireSuccess();
            lab.off(node);
            switchedOff.add(node);
        }
    }

    private static void assertAllMessagesArrive(PartsJob job) throws IOException {
        String output = job.finish();
        assertTrue(output.endsWith(" errors=0"), output);
    }

    @ParameterizedTest
    @EnumSource
    void plainMpirunOutlivesBothFirstNodes(Mpi mpi) throws IOException {
        assumeTrue(mpi.isAvailable(), mpi + " requires micromamba");
        // With UCX over TCP, these releases stall at the end of the program, also without Fulcrum.
        String library = mpi == Mpi.NEW_MPICH || mpi == Mpi.MPICH_5 ? "MPIR_CVAR_CH4_NETMOD=ofi " : "";
        String launcher = library + mpi.command("mpirun")
                + (mpi.name().startsWith("OPEN") ? " --map-by node" : " -ppn 1") + " -n 2";
        try (PartsJob job = new PartsJob(lab, "n4", "--nodes n1,n2", PartsJob.exchange(launcher, mpi.installIn(lab)))) {
            job.awaitText("err", "exchange:");
            giveUp(job, "n1", "n2");
            assertAllMessagesArrive(job);
        }
    }

    @Test
    void jobWithMailboxesOutlivesBothFirstNodes() throws IOException {
        try (PartsJob job = new PartsJob(
                lab,
                "n4",
                "--nodes n1,n2",
                PartsJob.exchange("fulcrum mpirun --map-by node -n 3", Mpi.OPEN_MPI_4.installIn(lab)))) {
            job.awaitText("err", "exchange:");
            giveUp(job, "n1", "n2");
            assertAllMessagesArrive(job);
        }
    }

    /** The rank on n3 stays there, and the rank on n2 comes home for the move to n2. */
    @ParameterizedTest
    @EnumSource(names = {"OPEN_MPI_4", "MPICH"})
    void jobWithOneHomeAndRanksOnThreeNodesOutlivesTwoHomes(Mpi mpi) throws IOException {
        String launcher = "FULCRUM_MPIRUN=" + mpi.command("mpirun") + " fulcrum mpirun -n 3";
        try (PartsJob job = new PartsJob(lab, "n4", "--home here", PartsJob.exchange(launcher, mpi.installIn(lab)))) {
            job.awaitText("err", "exchange:");
            List<String> ranks = ranksOn("n1");
            job.order("migrate", "n1:" + ranks.get(1), "n2").requireSuccess();
            job.order("migrate", "n1:" + ranks.get(2), "n3").requireSuccess();
            List<String> body = ranksOn("n3");
            job.move("", "n2");
            giveUp(job, "n1");
            job.move("", "n4");
            giveUp(job, "n2");
            assertEquals(body, ranksOn("n3"));
            assertAllMessagesArrive(job);
        }
    }

    private List<String> ranksOn(String node) {
        return lab.exec(node, "pgrep", "-x", "exchange")
                .requireSuccess()
                .lines()
                .toList();
    }

    /** Each line sets the remote shell in another way. */
    @Test
    void plainMpirunStaysInTheJobWhenItsRemoteShellIsSet() throws IOException {
        String script = """
        set -e
        ranks() { mpirun "$@" --map-by node -n 2 printenv FULCRUM_JOB | sort | xargs; }
        OMPI_MCA_plm_rsh_agent=ssh ranks
        ranks --mca plm_rsh_agent 'ssh -x -o BatchMode=yes'
        ranks --mca plm_rsh_agent /usr/bin/ssh
        ranks --mca plm_rsh_agent rsh
        mkdir .openmpi; echo 'plm_rsh_agent = /bin/false' >.openmpi/mca-params.conf
        ranks
        """;
        try (PartsJob job = new PartsJob(lab, "n4", "--nodes n1,n2", script)) {
            assertEquals(
                    Collections.nCopies(5, job.id() + " " + job.id() + "p1"),
                    job.finish().lines().toList());
        }
    }

    /** The server of the lab's shell listens on the node n2, but the job's address of n2 leads to the part. */
    @Test
    void plainMpirunFailsWithAnotherRemoteShell() throws IOException {
        String script = "mpirun --mca plm_rsh_agent " + lab.stateDirectory().resolve("bin/lab-rsh")
                + " --map-by node -n 2 hostname || echo failed";
        try (PartsJob job = new PartsJob(lab, "n4", "--nodes n1,n2", script)) {
            assertTrue(job.finish().endsWith("failed"), () -> job.text("out"));
            assertTrue(job.text("err").contains("Connection refused"), () -> job.text("err"));
        }
    }
}
