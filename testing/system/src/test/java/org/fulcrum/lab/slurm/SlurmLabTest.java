package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Mpi;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.lab.mpi.MpiLab;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.StartsSlurm;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the lab with Slurm, and ranks that srun starts. */
@SecondTier
@EnabledIf(
        value = "org.fulcrum.lab.slurm.BatchJob#machineHasCgroupV1",
        disabledReason = "these tests read the files of cgroup v1")
@Tag("lab")
@Tag("native-btl.mpirun")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@StartsSlurm
class SlurmLabTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final Lab lab = Lab.upWithArguments("t-slurm", "--slurm");

    @AfterAll
    void downLeavesNoControlGroup() {
        Path group = Path.of("/sys/fs/cgroup/freezer/fulcrum-t-slurm-n1");
        boolean existed = Files.exists(group);
        lab.close();
        assertTrue(existed);
        assertFalse(Files.exists(group));
    }

    private String run(String script) {
        return lab.exec("n1", TIMEOUT, "sh", "-c", "cd /tmp; " + script)
                .requireSuccess()
                .strip();
    }

    @Test
    void jobRunsWithinItsLimits() {
        assertEquals("1", run("sbatch -Q --wait -w n1 -o out -c 1 --wrap nproc; cat out"));
        String limit = "cat /sys/fs/cgroup/memory/slurm_n2/uid_0/job_$SLURM_JOB_ID/memory.limit_in_bytes";
        assertEquals(Long.toString(200L << 20), run("srun -w n2 --mem=200 sh -c '" + limit + "'"));
    }

    @Test
    void waitingJobSurvivesARebootOfTheController() {
        String id = run("sbatch --parsable --hold -J waiter -o /dev/null --wrap true");
        run("until grep -qs waiter " + lab.stateDirectory().resolve("slurm/state/job_state") + "; do sleep 0.2; done");
        lab.off("n3");
        lab.on("n3");
        assertEquals("PENDING", run("squeue -h -o %T -j " + id + "; scancel " + id));
        assertEquals("n3", run("srun -w n3 hostname"));
    }

    @ParameterizedTest
    @CsvSource({"OPEN_MPI_4, pmix", "OPEN_MPI_5, pmix", "MPICH, pmi2"})
    void ranksThatSrunStartsMove(Mpi mpi, String plugin) throws IOException {
        assumeTrue(mpi.isAvailable(), mpi + " requires micromamba");
        String program = mpi.installIn(lab).resolve("exchange").toString();
        MpiJob job = new MpiJob(
                lab,
                NODES,
                TIMEOUT,
                program,
                List.of("FULCRUM_MPIRUN=" + mpi.command("mpirun"), "srun", "--mpi=" + plugin, "-w", "n1,n2", "-n", "3"),
                List.of("fulcrum", "mpirun", "--rank", program, "--messages", MpiLab.MANY_MESSAGES));
        new MpiLab(lab)
                .until(
                        "all ranks are running",
                        () -> job.hasEnded() || job.ranks().size() == 3);
        if (mpi != Mpi.MPICH) {
            new MpiLab(lab)
                    .until(
                            "the ranks use DiCOM",
                            () -> run("fulcrum ps --lanes").contains("n2:"));
        }
        job.moveRandomly(TestRun.seed(), 6);
        assertTrue(job.totalMoves() >= 6, () -> job.failures().toString());
        MpiLab.assertFinishesCorrectly(job, 3);
    }
}
