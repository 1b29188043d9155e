package org.fulcrum.runtime.job.scratch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NameSearchTest {
    @Test
    void findsEachPathInTheMemoryOfAProcess() throws IOException {
        String program =
                "$m = join q(), map { qq(/tmp/name-$_\\0) . qq(\\0) x ($_ * 37) } 1 .. 300; $| = 1; print qq(\\n); <STDIN>";
        Process process = new ProcessBuilder("perl", "-e", program).start();
        try {
            assertEquals("", process.inputReader().readLine());
            PathNames names = new NameSearch(List.of("/tmp")).inProcesses(Set.of((int) process.pid()));

            assertEquals(
                    List.of(),
                    IntStream.rangeClosed(1, 300)
                            .filter(i -> !names.names("/tmp/name-" + i))
                            .boxed()
                            .toList());
        } finally {
            process.destroy();
        }
    }
}
