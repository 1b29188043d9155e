package org.fulcrum.runtime.linux.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finds the writers of files without a lease, as on NFS. */
class FileWritersTest {
    @Test
    void onlyDescriptorsForWritingCount(@TempDir Path directory) throws IOException {
        Path read = Files.createFile(directory.resolve("read"));
        Path written = directory.resolve("written");
        Process other = new ProcessBuilder("sleep", "60")
                .redirectInput(read.toFile())
                .redirectOutput(written.toFile())
                .start();
        try {
            Set<String> both = Set.of(read.toString(), written.toString());
            assertEquals(Set.of(written.toString()), FileWriters.onNode(both));
            assertEquals(
                    Set.of(),
                    FileWriters.inProcess((int) ProcessHandle.current().pid(), both));
        } finally {
            other.destroy();
        }
    }
}
