package org.fulcrum.bench.result;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
    void processorModelIsTheFirstModelName() {
        String cpuInfo = "processor\t: 0\nmodel\t\t: 1\nmodel name\t: AMD EPYC 7B13\n\nmodel name\t: other\n";
        assertEquals("AMD EPYC 7B13", RunConditions.processorModel(cpuInfo));
    }
}
