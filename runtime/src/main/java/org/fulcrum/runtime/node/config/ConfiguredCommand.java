package org.fulcrum.runtime.node.config;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.log.Failures;

/** Runs the lines for /bin/sh that a configuration has. */
public final class ConfiguredCommand {
    private static final int MAX_OUTPUT_CHARS = 300;

    private ConfiguredCommand() {}

    /** Runs a line, which receives the arguments as $1 and so on. Returns how the line has failed. */
    public static Optional<String> run(String line, Duration timeout, String... arguments) {
        List<String> words = Stream.concat(Stream.of("/bin/sh", "-c", line, "sh"), Stream.of(arguments))
                .toList();
        try {
            Optional<ChildProcesses.Result> result = ChildProcesses.run(
                    new ProcessBuilder(words).directory(new File("/")).redirectErrorStream(true), timeout);
            if (result.isEmpty()) {
                return Optional.of("has not ended within " + timeout.toSeconds() + " s");
            }
            String output = result.get().output().strip();
            String end = PlainText.of(output.substring(Math.max(0, output.length() - MAX_OUTPUT_CHARS))
                    .replace("\n", "; "));
            return Optional.of("has ended with status " + result.get().status() + (end.isEmpty() ? "" : ": " + end))
                    .filter(_ -> result.get().status() != 0);
        } catch (IOException e) {
            return Optional.of("cannot start: " + Failures.describe(e));
        }
    }
}
