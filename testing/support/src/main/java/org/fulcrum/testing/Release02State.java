package org.fulcrum.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The files that three real nodes of release 0.2 have stored. Never change these files. */
public final class Release02State {
    private Release02State() {}

    /** Copies the state directory of a node, or {@code journal}, into a directory. Returns the copy. */
    public static Path copy(String name, Path directory) throws IOException {
        Path source = RepositoryFiles.get("testing/support/release-0.2").resolve(name);
        Path copy = directory.resolve(name);
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(source.relativize(file)));
            }
        }
        return copy;
    }
}
