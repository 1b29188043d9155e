package org.fulcrum.runtime.move.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.junit.jupiter.api.Test;

class ProcessEndsTest {
    private static final Duration SHORT = Duration.ofMillis(20);

    @Test
    void endIsReportedOnceAndNotBefore() throws IOException, InterruptedException {
        Process child = new ProcessBuilder("cat").start();
        ProcessId id = ProcessId.of((int) child.pid());
        List<ProcessId> ended = new ArrayList<>();
        try (ProcessEnds ends = new ProcessEnds()) {
            ends.watch(id);
            ends.watch(id);
            ends.reportFor(SHORT, ended::add);
            assertEquals(List.of(), ended);

            child.destroyForcibly().waitFor();
            ends.reportFor(SHORT, ended::add);
            ends.watch(id);
            ends.reportFor(SHORT, ended::add);
            assertEquals(List.of(id), ended);
        } finally {
            child.destroyForcibly();
        }
    }
}
