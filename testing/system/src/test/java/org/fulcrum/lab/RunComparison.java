package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.fulcrum.testing.TestRun;

/** Compares a run of one of the {@link Programs} on n1 with a run that is moved at random moments. */
public final class RunComparison {
    private static final int MOVES = TestRun.quickOrFull(3, 20);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long TAR_BYTES = TestRun.quickOrFull(21_000_000, 40_000_000);
    private static final long WORD_BYTES = TestRun.quickOrFull(1_000_000, 5_000_000);

    private final long seed = TestRun.seed();
    private final Lab lab;

    /** Installs the programs in a lab of three nodes. */
    public RunComparison(Lab lab) throws IOException {
        this.lab = lab;
        Programs.installInputs(LabNode.of(lab, "n1"), TAR_BYTES, WORD_BYTES);
    }

    /** Runs the program with this name twice. Fails if a move fails, or if the results differ. */
    public void compareRuns(String name) {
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
}
