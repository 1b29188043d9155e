package org.fulcrum.bench.result;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.fulcrum.runtime.api.Release;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultsTest {
    @Test
    void bothFilesNameProcessorModelDateAndRelease(@TempDir Path directory) throws IOException {
        Results.write(directory, "idle", List.of(Measurement.withoutBaseline("a", "s", new Samples(1))));
        String model = RunConditions.processorModel(Files.readString(Path.of("/proc/cpuinfo")));
        for (String name : List.of("idle.md", "idle.json")) {
            String text = Files.readString(directory.resolve(name));
            assertTrue(text.contains(model), text);
            assertTrue(text.contains(Release.current().version()), text);
            assertTrue(text.matches("(?s).*\\d{4}-\\d\\d-\\d\\dT.*"), text);
        }
    }

    @Test
    void interruptedRunKeepsOnlyResultsOfTheSameCommitAndModel(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("live.json"), Results.json(List.of(), conditions("abc", "EPYC", "0.1")));

        assertTrue(Results.areFrom(directory, "live", conditions("abc", "EPYC", "2.5")));
        assertFalse(Results.areFrom(directory, "live", conditions("def", "EPYC", "0.1")));
        assertFalse(Results.areFrom(directory, "live", conditions("abc", "Xeon", "0.1")));
        assertFalse(Results.areFrom(directory, "jobs", conditions("abc", "EPYC", "0.1")));
    }

    @Test
    void storedResultsNameTheGoalsThatTheyMiss(@TempDir Path directory) throws IOException {
        String name = Collections.min(Goals.MAX_RATIOS.keySet());
        Measurement withoutGoal = Measurement.withoutBaseline("a", "s", new Samples(1));
        Results.write(
                directory, "slow", List.of(withoutGoal, Measurement.withoutBaseline(name, "s", new Samples(1e9))));
        Results.write(directory, "fast", List.of(Measurement.withoutBaseline(name, "s", new Samples(0))));

        assertEquals(List.of(name), Results.missedGoals(directory, "slow"));
        assertEquals(List.of(), Results.missedGoals(directory, "fast"));
    }

    private static RunConditions conditions(String commit, String model, String load) {
        return new RunConditions(Instant.EPOCH, new Release("0.5.0", commit), model, 2, "6.1", load);
    }

    @Test
    void processorModelIsTheFirstModelName() {
        String cpuInfo = "processor\t: 0\nmodel\t\t: 1\nmodel name\t: AMD EPYC 7B13\n\nmodel name\t: other\n";
        assertEquals("AMD EPYC 7B13", RunConditions.processorModel(cpuInfo));
    }
}
