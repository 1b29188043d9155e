package org.fulcrum.runtime.slurm.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.sys.ChildProcesses;

/** The change of one file. The texts have one character per byte, and are empty if the file does not exist. */
public record FileChange(Path file, Optional<String> before, Optional<String> after) {
    private static final Duration DIFF_TIMEOUT = Duration.ofSeconds(30);

    /** Returns the change as a unified diff for {@code patch -d / -p1}. Runs diff(1). */
    public byte[] diff() throws IOException {
        Path directory = Files.createTempDirectory("fulcrum-diff");
        List<Path> files =
                Stream.of("before", "after", "diff").map(directory::resolve).toList();
        try {
            Files.writeString(files.get(0), before.orElse(""), StandardCharsets.ISO_8859_1);
            Files.writeString(files.get(1), after.orElse(""), StandardCharsets.ISO_8859_1);
            ProcessBuilder diff = new ProcessBuilder(
                            "diff",
                            "--text",
                            "--unified",
                            "--label",
                            label("a", before),
                            "--label",
                            label("b", after),
                            files.get(0).toString(),
                            files.get(1).toString())
                    .redirectErrorStream(true)
                    .redirectOutput(files.get(2).toFile());
            diff.environment().put("LC_ALL", "C");
            if (ChildProcesses.run(diff, DIFF_TIMEOUT)
                    .filter(result -> result.status() <= 1)
                    .isEmpty()) {
                throw new IOException("`diff` has failed for " + file);
            }
            return Files.readAllBytes(files.get(2));
        } finally {
            for (Path temporary : files) {
                Files.deleteIfExists(temporary);
            }
            Files.delete(directory);
        }
    }

    /** A tab ends a name that has spaces. */
    private String label(String side, Optional<String> text) {
        return text.isEmpty() ? "/dev/null" : side + file + (file.toString().contains(" ") ? "\t" : "");
    }

    FileChange reversed() {
        return new FileChange(file, after, before);
    }
}
