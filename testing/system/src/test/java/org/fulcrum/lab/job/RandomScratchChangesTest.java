package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two jobs change one scratch directory at random, while one of them moves once or twice. The directory must have each
 * byte that it has without a move. If the jobs change different files, it must be equal.
 */
@SecondTier
@ExtendWith(SharedLab.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Tag("runtime.linux")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RandomScratchChangesTest {
    private final Lab lab;

    RandomScratchChangesTest(Lab lab) {
        this.lab = lab;
    }

    static IntStream seeds() {
        int first = new Random(TestRun.seed()).nextInt(1_000_000);
        return IntStream.range(first, first + TestRun.quickOrFull(1, 24));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noByteIsLost(int seed) throws IOException {
        String steps = "/usr/bin/python3 scratch_steps.py " + seed + " /tmp/steps-" + seed + " ";
        List<String> route =
                List.of(List.of("n2", "n3"), List.of("n2"), List.of("n2", "n1")).get(seed % 3);
        try (ScriptJob job = new ScriptJob(
                        lab, steps + "older && $JOB >out 2>&1; echo $?; " + steps + "compare 2>&1", steps + "job");
                ScriptJob other = new ScriptJob(lab, steps + "other")) {
            for (int phase = 0; phase < 3; phase++) {
                runPhase(job, "job." + phase);
                runPhase(other, "other." + phase);
                if (phase < route.size()) {
                    job.moveTo(route.get(phase));
                }
            }
            other.finish().requireSuccess();

            assertEquals("0\ncompared\n", job.finish().text(), () -> job.text("out"));
        }
    }

    private static void runPhase(ScriptJob job, String name) throws IOException {
        Files.writeString(job.file(name), "");
        job.await(name + ".done");
    }
}
