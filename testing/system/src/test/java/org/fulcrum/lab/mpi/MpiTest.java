package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests Open MPI jobs: on which nodes they start, and moves of their ranks while the ranks exchange messages. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("native-btl.dicom")
@Tag("runtime.mailbox")
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MpiTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final int MOVES = TestRun.quickOrFull(4, 20);
    private static final long SEED = TestRun.seed();
    private static final String MANY_REPETITIONS = "100000";

    /** CPU time after which a rank has loaded its libraries and handles SIGUSR1, in seconds. */
    private static final double LOADED_SECONDS = 0.2;

    private final MpiLab mpi;
    private final Lab lab;
    private final LabNode firstNode;

    MpiTest(Lab lab) {
        this.lab = lab;
        mpi = MpiLab.on(lab);
        firstNode = mpi.firstNode();
    }

    @AfterEach
    void assertNothingLeft() {
        mpi.until("no process is left", () -> firstNode.processes().isEmpty());
    }

    private MpiJob startJob(String program, String... words) {
        return mpi.startJob(NODES, program, List.of(words));
    }

    /** Starts a job that computes until {@link MpiJob#requestEnd}. */
    private MpiJob startLongJob(String... flags) {
        List<String> words = new ArrayList<>(List.of(flags));
        words.addAll(List.of(mpi.path("ep"), "--size", "S", "--repeat", MANY_REPETITIONS));
        return startJob("ep", words.toArray(String[]::new));
    }

    private void assertFinishesVerified(MpiJob job) {
        // SIGUSR1 kills a rank that does not handle this signal yet.
        mpi.until("all ranks are loaded", () -> job.ranks().stream().allMatch(MpiTest::isLoaded));
        job.requestEnd();
        assertTrue(job.end().requireSuccess().contains("verified=yes"));
    }

    private static boolean isLoaded(JsonObject rank) {
        return rank.get("cpuSeconds").getAsDouble() >= LOADED_SECONDS;
    }

    /** Runs a shell script in each rank. Returns the printed lines, sorted. */
    private List<String> runScript(List<String> words, String script) {
        List<String> command = new ArrayList<>(words);
        command.addAll(List.of("sh", "-c", script));
        CommandResult result = startJob("sh -c", command.toArray(String[]::new)).end();
        return Stream.of(result.requireSuccess().split("\n")).sorted().toList();
    }

    private Set<String> nodes(MpiJob job) {
        return job.ranks().stream().map(r -> r.get("node").getAsString()).collect(Collectors.toSet());
    }

    @Test
    void allMessagesArriveWhileRanksAreMoved() {
        MpiJob job = startJob(
                "exchange",
                "--host",
                "n1:2,n2,n3",
                "-n",
                "4",
                mpi.path("exchange"),
                "--messages",
                MpiLab.MANY_MESSAGES);
        mpi.until("all ranks are running", () -> job.ranks().size() == 4);
        job.moveRandomly(SEED, MOVES);
        assertTrue(job.totalMoves() >= MOVES, () -> job.moves().toString());
        MpiLab.assertFinishesCorrectly(job, 4);
    }

    /** Starts two ranks of the program {@code corners} on n1, and waits until they have their window or file. */
    private MpiJob startCorner(String testCase) {
        Path endFile = lab.stateDirectory().resolve(testCase);
        MpiJob job = startJob("corners", "-n", "2", mpi.path("corners"), testCase, endFile.toString());
        mpi.until("the ranks are ready", () -> job.hasEnded() || Files.exists(Path.of(endFile + ".ready")));
        return job;
    }

    private void assertCornerEnds(MpiJob job, String testCase) throws IOException {
        Files.writeString(lab.stateDirectory().resolve(testCase), "");
        assertEquals((testCase + ": errors=0\n").repeat(2), job.end().requireSuccess());
    }

    @Test
    void ranksWithOpenFilesMigrateAndStayAway() throws IOException {
        MpiJob job = startCorner("files");
        for (JsonObject rank : job.awaitRanks(2)) {
            lab.fulcrum("n1", "migrate", MpiLab.keyOf(rank), "n2").requireSuccess();
        }
        Path data = lab.stateDirectory().resolve("files.data");
        long bytes = Files.size(data);
        mpi.until(
                "the ranks have opened the file 10 more times",
                () -> data.toFile().length() > bytes + 10 * 32);
        assertEquals(Set.of("n2"), nodes(job));
        assertCornerEnds(job, "files");
    }

    @Test
    void ranksWithASharedWindowMigrateOnlyWithTheirJob() throws IOException {
        MpiJob job = startCorner("shared");
        String rank = MpiLab.keyOf(job.awaitRanks(2).getFirst());
        String refusal = lab.fulcrum("n1", "migrate", rank, "n2").errors();
        assertTrue(refusal.contains("migrate --job"), refusal);
        lab.fulcrum("n1", "migrate", "--job", rank, "n2").requireSuccess();
        assertCornerEnds(job, "shared");
    }

    @Test
    void explainNamesTheSlowestRankAndMeasuresTheTraffic() {
        MpiJob job = startJob("solver", "--host", "n1,n2", "-n", "2", mpi.path("solver"), "64", "1", "10");
        String process = job.awaitRanks(2).stream()
                .map(MpiLab::keyOf)
                .filter(key -> key.startsWith("n2:")) // the planner is on n1
                .findFirst()
                .orElseThrow();

        Waits.until(
                "explain names rank 1",
                Duration.ofMinutes(1),
                () -> lab.fulcrum("n3", "explain", process).text().contains("Rank 1 on n2 is slowest"),
                () -> lab.fulcrum("n3", "explain", process).text());
        JsonObject status = mpi.awaitStatus(process, any -> true);
        JsonObject node = status.getAsJsonArray("nodes").get(0).getAsJsonObject();
        assertTrue(node.get("linkBytesPerSecond").getAsDouble() > 0, status::toString);

        job.requestEnd();
        assertTrue(job.end().requireSuccess().contains(" errors=0"));
    }

    @SecondTier
    @Test
    void ranksStartOnTheLocalNodeUnlessHostsAreNamed() {
        assertEquals(
                List.of("n1 0", "n1 1", "n1 2"),
                runScript(List.of("-n", "3"), "echo $(hostname) $OMPI_COMM_WORLD_RANK"));
        assertEquals(
                List.of("n2 0", "n3 1"),
                runScript(List.of("--host", "n2,n3", "-n", "2"), "echo $(hostname) $OMPI_COMM_WORLD_RANK"));
    }

    @SecondTier
    @Test
    void optionsOfMpirunApplyToEachRank() {
        MpiJob job = startLongJob("--no-auto", "--other-clusters", "-n", "2");
        mpi.until("both ranks are running", () -> job.ranks().size() == 2);
        for (JsonObject rank : job.ranks()) {
            assertTrue(rank.toString().contains("\"automatic\":false"), rank::toString);
            assertTrue(rank.toString().contains("\"otherClusters\":true"), rank::toString);
        }
        assertFinishesVerified(job);
    }

    @SecondTier
    @Test
    void ranksStartedWithBestUseSeveralNodes() {
        MpiJob job = startLongJob("--best", "-n", "4");
        mpi.until(
                "the ranks run on several nodes",
                () -> job.ranks().size() == 4 && nodes(job).size() > 1);
        assertFinishesVerified(job);
    }

    @SecondTier
    @Test
    void drainMovesRanksToOtherNodes() {
        MpiJob job = startLongJob("--host", "n2", "--oversubscribe", "-n", "3");
        mpi.until("all ranks are running", () -> job.ranks().size() == 3);
        lab.fulcrum("n1", "drain", "n2", "--reason", "test", "--wait").requireSuccess();
        try {
            assertTrue(
                    job.ranks().size() == 3 && !nodes(job).contains("n2"),
                    () -> job.ranks().toString());
        } finally {
            lab.fulcrum("n1", "undrain", "n2").requireSuccess();
        }
        assertFinishesVerified(job);
    }

    @SecondTier
    @Test
    void failedRankEndsTheWholeJob() throws IOException {
        String program = """
                import os, sys, time
                while not os.path.exists(sys.argv[1]): time.sleep(0.1)
                if os.environ["OMPI_COMM_WORLD_RANK"] == "1": sys.exit(7)
                time.sleep(100)
                """;
        Path failFile = lab.stateDirectory().resolve("fail");
        MpiJob job = startJob("python3", "-n", "3", "/usr/bin/python3", "-c", program, failFile.toString());
        mpi.until("all ranks are running", () -> job.ranks().size() == 3);
        job.moveRandomly(SEED, () -> job.moves().size() < 2);
        Files.writeString(failFile, "");
        CommandResult result = job.end();
        assertEquals(7, result.status(), result::errors);
    }

    @SecondTier
    @Test
    void mpirunFailsWithoutTheFulcrumComponents() {
        CommandResult result = lab.exec(
                "n1",
                "env",
                "OMPI_ALLOW_RUN_AS_ROOT=1",
                "OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1",
                "OMPI_MCA_mca_base_component_path=SYSTEM_DEFAULT:/nowhere",
                "fulcrum",
                "mpirun",
                "-n",
                "2",
                "true");
        assertNotEquals(0, result.status());
        assertTrue((result.errors() + result.text()).contains("odls"), result::errors);
    }
}
