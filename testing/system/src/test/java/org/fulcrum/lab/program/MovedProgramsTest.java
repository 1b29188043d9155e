package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.RunComparison;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.testing.TestRun;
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
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.core.tracee")
@Tag("runtime.abi")
@Tag("lab.programs")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MovedProgramsTest {
    private static final int PROGRAMS_AT_A_TIME = 3;

    /** The programs of the first tier. */
    private static final List<String> QUICK_PROGRAMS =
            List.of("python", "file-calls", "ipc-calls", "threads", "signals");

    private final Semaphore freeSlots = new Semaphore(PROGRAMS_AT_A_TIME, true);
    private final RunComparison comparison;
    private final Lab lab;

    MovedProgramsTest(Lab lab) throws IOException {
        this.lab = lab;
        comparison = new RunComparison(lab);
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
            comparison.compareRuns(name);
        } finally {
            freeSlots.release();
        }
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
