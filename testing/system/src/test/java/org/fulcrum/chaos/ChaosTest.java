package org.fulcrum.chaos;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.security.ClusterKey;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Moves programs at random, like {@code ./fulcrum lab chaos}, with and without faults. */
@SecondTier
@Tag("lab")
@Tag("chaos")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChaosTest {
    /** A small number, because MovedProgramsTest also moves the same programs without faults. */
    private static final int MOVES = 20;

    private static final int MOVES_WITH_FAULTS = 100;

    private final ChaosLab lab;

    ChaosTest() {
        lab = new ChaosLab(ChaosOptions.parse());
    }

    @AfterAll
    void down() {
        lab.close();
    }

    private void moveProgramsAndCheckResults(int moves, boolean faults) throws InterruptedException {
        ChaosOptions defaults = ChaosOptions.parse("--moves", String.valueOf(moves));
        ChaosOptions options = new ChaosOptions(
                moves,
                TestRun.seed(),
                defaults.programs(),
                faults,
                false,
                false,
                defaults.subject(),
                List.of(),
                false,
                false);
        Tally tally = new ChaosRun(lab, options).runAll();
        String table = tally.table(options);
        System.out.println(table);
        assertTrue(tally.moves() >= moves && tally.isSuccess(faults), table);
    }

    @Test
    void movedProgramsHaveCorrectResultsWhileTheKeyIsRotated() throws Exception {
        String before = ClusterKey.read(keyFile("n1")).exportAuthorities();
        AtomicBoolean moving = new AtomicBoolean(true);
        FutureTask<String> rotations = new FutureTask<>(() -> {
            do {
                for (int step = 1; step <= 3; step++) {
                    rotate(step);
                }
            } while (moving.get());
            return ClusterKey.read(keyFile("n3")).exportAuthorities();
        });
        Thread.ofPlatform().start(rotations);
        try {
            moveProgramsAndCheckResults(MOVES, false);
        } finally {
            moving.set(false);
        }
        assertFalse(rotations.get().contains(before));
    }

    /** Takes one step of a rotation, and copies the key to one node after the other. */
    private void rotate(int step) throws IOException {
        String[] rotate = {"key", "rotate", "--key", keyFile("n1").toString()};
        assertTrue(lab.lab().fulcrum("n1", rotate).requireSuccess().startsWith("step " + step));
        assertTrue(lab.lab().fulcrum("n1", rotate).errors().contains("n2, n3; copy"), "the next step must wait");
        ClusterKey key = ClusterKey.read(keyFile("n1"));
        for (String node : Chaos.NODES) {
            if (!node.equals("n1")) {
                Files.write(keyFile(node), Files.readAllBytes(keyFile("n1")));
            }
            Waits.until(
                    node + " has loaded the key",
                    Duration.ofSeconds(60),
                    () -> lab.lab()
                            .fulcrum("n1", "key", "status")
                            .text()
                            .lines()
                            .anyMatch(line -> line.startsWith(node) && line.endsWith(key.fingerprint())));
        }
    }

    private Path keyFile(String node) {
        return lab.lab().stateDirectory().resolve(node).resolve("cluster.key");
    }

    @Test
    void noWrongResultsWhenRuntimesAndNetworksFail() throws InterruptedException {
        moveProgramsAndCheckResults(MOVES_WITH_FAULTS, true);
    }

    @Test
    void movedJobsHaveCorrectResults() {
        ChaosOptions options = ChaosOptions.parse("--jobs", "--moves", String.valueOf(MOVES));
        Tally tally = new JobChaos(lab.lab(), options).runAll();
        String table = tally.table(options);
        assertTrue(tally.isSuccess(false), table);
        for (JobKind kind : JobKind.mix()) {
            assertTrue(table.contains("| " + kind.label() + " |"), table);
        }
    }

    @Test
    @Tag("runtime.job")
    @Tag("native-btl.part")
    void partsHaveCorrectMessagesAfterFaultsAtTheStepsOfTheirMoves() throws InterruptedException {
        ChaosOptions options =
                ChaosOptions.parse("--parts", "--faults", "--programs", "1", "--moves", String.valueOf(MOVES));
        Tally tally = new PartChaos(lab.lab(), options).runAll();
        String table = tally.table(options);
        assertTrue(tally.isSuccess(true) && table.contains("Faults: "), table);
    }
}
