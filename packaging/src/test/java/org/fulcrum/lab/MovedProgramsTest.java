package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.testing.TestRun;
import org.fulcrum.testing.ToleratesLoad;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs programs twice on n1 with the same script, most of them unmodified programs of Debian with real data. The first
 * run is not moved. The second run is moved at random moments: away, onward and home in the first tier, and 20 times
 * between random nodes under {@code --all}. Both runs must have the same output, the same exit status and the same
 * created files. A program that uses large files is moved once before, so that the nodes have already read these files.
 */
@ToleratesLoad
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.core.tracee")
@Tag("runtime.abi")
@Tag("lab.programs")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MovedProgramsTest {
    private static final int PROGRAMS_AT_A_TIME = 3;
    private static final int MOVES = TestRun.quickOrFull(3, 20);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long TAR_BYTES = TestRun.quickOrFull(21_000_000, 40_000_000);
    private static final long WORD_BYTES = TestRun.quickOrFull(1_000_000, 5_000_000);

    /** The programs of the first tier. */
    private static final List<String> QUICK_PROGRAMS = List.of(
            "gzip", "sort", "python", "shell", "file-calls", "ipc-calls", "edge-calls", "family", "threads", "signals");

    private final Semaphore freeSlots = new Semaphore(PROGRAMS_AT_A_TIME, true);
    private final long seed = TestRun.seed();
    private final Lab lab;

    MovedProgramsTest(Lab lab) throws IOException {
        this.lab = lab;
        Programs.installInputs(LabNode.of(lab, "n1"), TAR_BYTES, WORD_BYTES);
    }

    static Stream<String> programs() {
        return TestRun.quickOrFull(
                QUICK_PROGRAMS.stream(), Programs.ALL.stream().map(Programs.Program::name));
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}")
    @MethodSource("programs")
    void resultIsTheSameWithAndWithoutMoves(String name) throws InterruptedException {
        freeSlots.acquire();
        try {
            compareRuns(name);
        } finally {
            freeSlots.release();
        }
    }

    private void compareRuns(String name) {
        LabNode home = LabNode.of(lab, "n1");
        String script = Programs.byName(name).script();
        ProgramRun.Start start = Programs.byName(name).start();
        ProgramRun.Outcome expected =
                new ProgramRun(lab, home, name + "-alone", script, ProgramRun.Start.UNMANAGED).finish();
        assertEquals(0, expected.status(), () -> name + " must succeed without moves: " + expected);

        for (String node : Programs.usesLargeFiles(name) ? List.of("n2", "n3") : List.<String>of()) {
            ProgramRun firstRun = new ProgramRun(lab, home, name + "-to-" + node, script, start);
            home.migrate(firstRun.pid(TIMEOUT), node);
            assertEquals(expected.output(), firstRun.finish().output(), "moved once, to " + node);
        }
        ProgramRun run = new ProgramRun(lab, home, name + "-moved", script, start);
        MoveStorm storm = new MoveStorm(home, run.pid(TIMEOUT), seed, maxPause(expected.elapsed()));
        storm.follow(TestRun.quickOrFull(List.of("n2", "n3", "n1"), List.of()));
        storm.run(MOVES);
        assertEquals(List.of(), storm.failedMoves(), "moves that failed, after " + storm.successfulMoves());
        ProgramRun.Outcome actual = run.finish();

        System.out.printf(
                "%s, seed %d: alone %d ms, moved %d times in %d ms%n",
                name,
                seed,
                expected.elapsed().toMillis(),
                storm.successfulMoves().size(),
                actual.elapsed().toMillis());
        assertEquals(expected.status(), actual.status(), () -> "exit status of " + name + ": " + actual);
        assertEquals(expected.errors(), actual.errors(), "standard error");
        assertEquals(expected.output(), actual.output(), "bytes and sha256 of standard output");
        assertEquals(expected.files(), actual.files(), "bytes and sha256 of the files left behind");
        assertTrue(storm.successfulMoves().size() >= MOVES, () -> "it ended after " + storm.successfulMoves());
    }

    /** Returns the max pause between two moves, so that the moves are spread over the duration of an unmoved run. */
    private static Duration maxPause(Duration unmovedRun) {
        return Duration.ofMillis(Math.max(20, unmovedRun.toMillis() / (3L * MOVES)));
    }

    @AfterAll
    void assertNoBodiesLeft() {
        String awaitNoBodies =
                "for _ in $(seq 600); do pgrep fulcrum-vessel >/dev/null || exit 0; sleep 0.05; done; ps -ef";
        for (int node : IntStream.rangeClosed(1, 3).toArray()) {
            Lab.CommandResult result = lab.exec("n" + node, "sh", "-c", awaitNoBodies);
            assertEquals("", result.text(), "a body still runs on n" + node);
        }
    }
}
