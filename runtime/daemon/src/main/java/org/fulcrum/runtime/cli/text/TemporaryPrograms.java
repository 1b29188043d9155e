package org.fulcrum.runtime.cli.text;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.sys.NativePrograms;

/** A private directory for the native programs and libraries of a command that runs without a daemon. */
public record TemporaryPrograms(Path directory) implements AutoCloseable {
    /** Creates the directory on the first file system that allows programs, and lets JNA use it. */
    public static TemporaryPrograms create() throws IOException {
        Path parent = NativePrograms.executableDirectory(Stream.of("/run", "/var/tmp", "/tmp", "/dev/shm", "/var/lib")
                .map(Path::of)
                .toList());
        Path directory = Files.createTempDirectory(parent, "fulcrum-");
        System.setProperty("jna.tmpdir", directory.toString());
        return new TemporaryPrograms(directory);
    }

    @Override
    public void close() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.deleteIfExists(file);
            }
        }
        Files.delete(directory);
    }
}
