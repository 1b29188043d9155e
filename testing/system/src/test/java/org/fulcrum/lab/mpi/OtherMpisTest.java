package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Mpi;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests jobs of Open MPI 5 and MPICH, and mpi4py. */
@SecondTier
@Tag("lab")
@Tag("native-btl.mpirun")
@Tag("native-btl.mpich")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OtherMpisTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int MOVES = 8;

    private static final String SUMS = """
            import os, sys
            from mpi4py import MPI
            world, wrong, n = MPI.COMM_WORLD, 0, 0
            open(sys.argv[1] + ".ready", "w").close()
            while not world.bcast(os.path.exists(sys.argv[1])):
                n += 1
                wrong += world.allreduce([n] * 1000) != [n] * 1000 * world.size
            wrong = world.allreduce(wrong)
            if world.rank == 0: print("ranks", world.size, "wrong", wrong)
            """;

    private final Lab lab = Lab.up("t-mpis", 3);
    private final MpiLab mpiLab = new MpiLab(lab);

    @AfterAll
    void down() {
        lab.close();
    }

    private Path install(Mpi mpi) throws IOException {
        assumeTrue(mpi.isAvailable(), mpi + " requires micromamba");
        return mpi.installIn(lab);
    }

    private MpiJob start(Mpi mpi, String program, String... words) {
        return new MpiJob(lab, mpi, TIMEOUT, program, List.of(words));
    }

    private void moveRanks(MpiJob job, int ranks) {
        mpiLab.until(
                "all ranks are running", () -> job.hasEnded() || job.ranks().size() == ranks);
        job.moveRandomly(TestRun.seed(), MOVES);
        assertEquals(List.of(), job.failures());
        assertEquals(ranks, job.moves().size(), () -> job.end().errors());
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN_MPI_5", "MPICH", "NEW_MPICH", "MPICH_5"})
    void allMessagesArriveWhileRanksAreMoved(Mpi mpi) throws IOException {
        String program = install(mpi).resolve("exchange").toString();
        MpiJob job = start(mpi, program, "--host", "n1:2,n2", "-n", "3", program, "--messages", MpiLab.MANY_MESSAGES);
        moveRanks(job, 3);
        MpiLab.assertFinishesCorrectly(job, 3);
    }

    @ParameterizedTest
    @CsvSource({"put, 2", "threads, 2", "files, 2", "groups, 2", "spawn, 3"})
    void rareCallsOfOpenMpi5WorkWhileRanksAreMoved(String testCase, int ranks) throws IOException {
        String program = install(Mpi.OPEN_MPI_5).resolve("corners").toString();
        Path endFile = lab.stateDirectory().resolve(testCase);
        MpiJob job = start(Mpi.OPEN_MPI_5, program, "-n", "2", program, testCase, endFile.toString());
        moveRanks(job, ranks);
        Files.writeString(endFile, "");
        assertEquals((testCase + ": errors=0\n").repeat(ranks), job.end().requireSuccess());
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN_MPI_4", "OPEN_MPI_5", "NEW_MPICH"})
    void ranksOfMpi4pyMove(Mpi mpi) throws IOException {
        Path endFile = install(mpi).resolve("end-of-sums");
        Path script = Files.writeString(endFile.resolveSibling("sums.py"), SUMS);
        MpiJob job = start(mpi, "sums.py", "-n", "2", mpi.command("python3"), script.toString(), endFile.toString());
        mpiLab.until("a rank has its libraries", () -> job.hasEnded() || Files.exists(Path.of(endFile + ".ready")));
        moveRanks(job, 2);
        Files.writeString(endFile, "");
        assertEquals("ranks 2 wrong 0\n", job.end().requireSuccess());
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN_MPI_5", "MPICH"})
    void ranksStartHereUnlessTheyAreSpreadOrHostsAreNamed(Mpi mpi) throws IOException {
        install(mpi);
        assertEquals(List.of("n1"), homes(mpi, "-n", "7"));
        assertEquals(List.of("n2"), homes(mpi, "--spread", "--host", "n2", "-n", "1"));
        assertEquals(List.of("n1", "n2", "n3"), homes(mpi, "--spread", "-n", "30"));
    }

    private List<String> homes(Mpi mpi, String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of("printenv", "FULCRUM_HOME_NODE"));
        return start(mpi, "printenv", words.toArray(String[]::new))
                .end()
                .requireSuccess()
                .lines()
                .distinct()
                .sorted()
                .toList();
    }

    @Test
    void sharedWindowOfMpichWorksOrNamesTheSettingThatItNeeds() throws IOException {
        Mpi mpi = Mpi.NEW_MPICH;
        String script =
                Files.writeString(install(mpi).resolve("window.py"), """
            import sys
            from mpi4py import MPI
            ranks = MPI.COMM_WORLD.Split_type(MPI.COMM_TYPE_SHARED) if sys.argv[1] == "node" else MPI.COMM_WORLD
            window = MPI.Win.Allocate_shared(0 if ranks.rank else 1, 1, comm=ranks)
            memory, _ = window.Shared_query(0)
            if ranks.rank == 0: memory[0] = 42
            window.Fence(); sys.stdout.write(f"{memory[0]}\\n"); window.Free()
            """).toString();
        String python = mpi.command("python3");

        assertEquals(
                "42\n42\n",
                start(mpi, "window.py", "-n", "2", python, script, "node").end().requireSuccess());
        String errors = start(mpi, "window.py", "-n", "2", python, script, "world")
                .end()
                .errors();
        assertTrue(errors.contains("set MPIR_CVAR_NOLOCAL=0"), errors);
        assertEquals(
                "42\n42\n",
                start(mpi, "window.py", "-genv", "MPIR_CVAR_NOLOCAL", "0", "-n", "2", python, script, "world")
                        .end()
                        .requireSuccess());
    }

    /** Without the preloaded library, one of a few such jobs hangs. */
    @Test
    void jobsOfMpichEnd() throws IOException {
        String program = install(Mpi.MPICH).resolve("exchange").toString();
        for (int run = 0; run < 12; run++) {
            MpiJob job = start(Mpi.MPICH, program, "-n", "3", program, "--messages", "200");
            assertTrue(job.end().requireSuccess().contains(" errors=0\n"));
        }
    }
}
