package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LabLogsTest {
    private final Path directory;
    private final LabLogs logs;

    LabLogsTest(@TempDir Path directory) {
        this.directory = directory;
        logs = new LabLogs(directory.resolve("saved"));
    }

    private Path start(String name) throws IOException {
        Path node = Files.createDirectories(directory.resolve(name).resolve("n1"));
        Files.writeString(node.resolve("runtime.log"), "log of " + name);
        Files.writeString(node.resolve("cluster.key"), "secret");
        logs.noteStart(directory.resolve(name));
        return directory.resolve(name);
    }

    private void end(Path lab) throws IOException {
        logs.noteEnd(lab);
        Files.delete(lab.resolve("n1/runtime.log"));
    }

    @Test
    void logsOfRunningLabsAndOfLabsThatEndedDuringTheTestAreSaved() throws IOException {
        end(start("earlier"));
        long startNanos = System.nanoTime();
        assertEquals(Optional.empty(), logs.save("test", startNanos));
        start("running");
        end(start("ended"));

        Path saved = logs.save("test", startNanos).orElseThrow();

        try (Stream<Path> files = Files.walk(saved)) {
            assertEquals(
                    List.of("ended/n1/runtime.log", "running/n1/runtime.log"),
                    files.filter(Files::isRegularFile)
                            .map(file -> saved.relativize(file).toString())
                            .sorted()
                            .toList());
        }
        assertEquals("log of ended", Files.readString(saved.resolve("ended/n1/runtime.log")));
    }
}
