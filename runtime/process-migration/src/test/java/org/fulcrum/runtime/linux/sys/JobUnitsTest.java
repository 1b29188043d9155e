package org.fulcrum.runtime.linux.sys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts {@code fulcrum-job} as the runtime does. Needs root. */
@Tag("lab")
class JobUnitsTest {
    private static final int RUNS = 50;

    /** The JDK keeps only what a child has printed before its end. The part itself ends, because it finds no tools. */
    @Test
    void readerThatComesLateStillGetsThePidOfAPart() throws IOException, InterruptedException {
        Path directory = Path.of("target", "stored-program").toAbsolutePath();
        Path program = Agent.Programs.unpack(directory).job();
        String self = Long.toString(ProcessHandle.current().pid());
        JobOwner owner = new JobOwner(61_001, 61_001, 0, Collections.nCopies(JobOwner.LIMIT_VALUES, -1L), List.of());
        String order = String.join("\0", "part", self, "/nonexistent", "j-test", String.join("\0", owner.words()));
        for (int run = 0; run < RUNS; run++) {
            Process process = new ProcessBuilder(program.toString()).start();
            try (Writer input = process.outputWriter()) {
                input.write(order + "\0\0");
            }
            assertEquals(0, process.waitFor());

            String line = String.valueOf(process.inputReader().readLine());
            assertTrue(line.matches("[0-9]+"), line);
        }
    }
}
