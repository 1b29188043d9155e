package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what Open MPI jobs do apart from sending and receiving, how they end early, and that nothing is left of them.
 */
@ExtendWith(SharedLab.class)
@SecondTier
@Tag("lab")
@Tag("native-btl.openmpi")
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MpiCornersTest {
    private static final long SEED = TestRun.seed();
    private static final int MOVES_WITH_WINDOWS = 8;
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final MpiLab mpi;
    private final Lab lab;

    MpiCornersTest(Lab lab) {
        this.lab = lab;
        mpi = MpiLab.on(lab);
    }

    @AfterEach
    void assertNothingLeft() {
        // This is only necessary after a failed test. It affects only n1, because each node has its own process
        // numbers.
        lab.exec("n1", "pkill", "mpirun");
        mpi.until("no process is left", () -> mpi.firstNode().processes().isEmpty());
        mpi.until("no mailbox is left", () -> mailboxes().isEmpty());
        for (String node : NODES) {
            mpi.until("no rank exists on " + node, () -> ranksOn(node).isEmpty());
        }
    }

    private String ranksOn(String node) {
        return lab.exec(node, "pgrep", "-l", "corners|exchange").text();
    }

    private List<Path> mailboxes() {
        List<Path> found = new ArrayList<>();
        for (String node : NODES) {
            try (Stream<Path> files = Files.walk(LabNode.of(lab, node).file("/run/fulcrum/dicom"))) {
                files.filter(Files::isRegularFile).forEach(found::add);
            } catch (IOException | java.io.UncheckedIOException deletedMeanwhile) {
                found.add(Path.of(node));
            }
        }
        return found;
    }

    private MpiJob startJob(List<String> nodes, String rankPattern, String program, String... words) {
        List<String> command = new ArrayList<>(List.of("--host", "n1:2,n2", "--oversubscribe", "-n", "2"));
        command.add(mpi.path(program));
        command.addAll(List.of(words));
        return mpi.startJob(nodes, rankPattern, command);
    }

    /** Starts a job of the program {@code corners}, and moves each of its ranks at least once. */
    private MpiJob startAndMoveRanks(String testCase, int ranks, Path endFile) {
        MpiJob job = startJob(NODES, "corners", "corners", testCase, endFile.toString());
        mpi.until("all ranks are running", () -> job.ranks().size() == ranks);
        job.moveRandomly(SEED, () -> job.moves().size() < ranks);
        assertEquals(List.of(), job.failures());
        return job;
    }

    @ParameterizedTest
    @CsvSource({"put, 2", "spawn, 3"})
    void putAndSpawnWorkWhileRanksAreMoved(String testCase, int ranks) throws IOException {
        Path endFile = lab.stateDirectory().resolve(testCase);
        MpiJob job = startAndMoveRanks(testCase, ranks, endFile);
        Files.writeString(endFile, "");
        CommandResult result = job.end();
        assertEquals((testCase + ": errors=0\n").repeat(ranks), result.requireSuccess());
    }

    /** The program uses {@code MPI_THREAD_MULTIPLE}, which Open MPI's own component {@code pt2pt} refuses. */
    @Test
    void severalThreadsUseWindowsWhileRanksAreMoved() throws IOException {
        Path endFile = lab.stateDirectory().resolve("threads");
        Path readyFile = lab.stateDirectory().resolve("threads.ready");
        Files.deleteIfExists(endFile);
        Files.deleteIfExists(readyFile);
        MpiJob job = startJob(NODES, "corners", "corners", "threads", endFile.toString());
        mpi.until(
                "the threads of all ranks are running",
                () -> job.hasEnded() || (Files.exists(readyFile) && job.ranks().size() == 2));
        job.moveRandomly(SEED, MOVES_WITH_WINDOWS);
        Files.writeString(endFile, "");
        assertEquals("threads: errors=0\n".repeat(2), job.end().requireSuccess());
        assertEquals(List.of(), job.failures());
        assertEquals(2, job.moves().size(), () -> "not all ranks were moved: " + job.moves());
    }

    @ParameterizedTest
    @ValueSource(strings = {"abort", "kill"})
    void allRanksEndAfterAbortOrKilledRank(String cause) throws IOException {
        Path endFile = lab.stateDirectory().resolve(cause);
        MpiJob job = startAndMoveRanks("abort", 2, endFile);
        if (cause.equals("abort")) {
            Files.writeString(endFile, "");
        } else {
            JsonObject rank = job.ranks().getFirst();
            lab.exec(
                            rank.get("home").getAsString(),
                            "kill",
                            "-9",
                            rank.get("pid").getAsString())
                    .requireSuccess();
        }
        assertNotEquals(0, job.end().status());
    }

    /**
     * Two jobs run on the same nodes. In one of them, several threads per rank send messages. Meanwhile, the runtime of
     * a third node, which neither job uses, is killed and restarted.
     */
    @Test
    void twoJobsFinishCorrectlyWhileAnUnusedNodeFails() throws InterruptedException {
        List<String> usedNodes = NODES.subList(0, 2);
        MpiJob firstJob =
                startJob(usedNodes, "--seed 1", "exchange", "--seed", "1", "--messages", MpiLab.MANY_MESSAGES);
        MpiJob secondJob =
                startJob(usedNodes, "--threads 3", "exchange", "--threads", "3", "--messages", MpiLab.MANY_MESSAGES);
        mpi.until(
                "all ranks are running",
                () -> firstJob.ranks().size() == 2 && secondJob.ranks().size() == 2);
        AtomicBoolean shouldContinue = new AtomicBoolean(true);
        Thread firstStorm = Thread.ofPlatform().start(() -> moveAllRanks(firstJob, SEED, shouldContinue));
        Thread secondStorm = Thread.ofPlatform().start(() -> moveAllRanks(secondJob, ~SEED, shouldContinue));
        NodeRuntime unusedRuntime = new NodeRuntime(lab, "n3");
        unusedRuntime.kill();
        unusedRuntime.awaitEnd();
        unusedRuntime.start("n1", "n2");
        shouldContinue.set(false);
        firstStorm.join();
        secondStorm.join();
        for (MpiJob job : List.of(firstJob, secondJob)) {
            MpiLab.assertFinishesCorrectly(job, 2);
        }
    }

    /** Moves random ranks while {@code shouldContinue} is true, and until both ranks were moved. */
    private static void moveAllRanks(MpiJob job, long seed, AtomicBoolean shouldContinue) {
        job.moveRandomly(seed, () -> shouldContinue.get() || job.moves().size() < 2);
    }
}
