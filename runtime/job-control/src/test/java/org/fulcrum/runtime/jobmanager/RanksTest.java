package org.fulcrum.runtime.jobmanager;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class RanksTest {
    @Test
    void rankIsFoundWhenAProcessGetsItsVariableAfterTheFirstCheck() throws IOException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "read -r line; PMI_RANK=3 exec cat");
        builder.environment().keySet().retainAll(Set.of("PATH"));
        Process process = builder.start();
        try (Writer input = process.outputWriter();
                BufferedReader output = process.inputReader()) {
            Ranks ranks = new Ranks();
            assertEquals(-1, ranks.of((int) process.pid()));

            input.write("start\nrunning\n");
            input.flush();
            assertEquals("running", output.readLine());

            assertEquals(3, ranks.of((int) process.pid()));
        } finally {
            process.destroyForcibly();
        }
    }
}
