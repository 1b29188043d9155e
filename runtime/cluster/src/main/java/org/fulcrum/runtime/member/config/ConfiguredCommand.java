package org.fulcrum.runtime.member.config;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.log.Failures;

/** Runs the lines for /bin/sh that a configuration has. */
public final class ConfiguredCommand {
    private static final int MAX_OUTPUT_CHARS = 300;

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern QUOTED = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*+)\"|'([^']*)'");
    private static final Pattern PROGRAM = Pattern.compile("([\\w./+-]+)(?:[\\s;&|].*)?");

    private ConfiguredCommand() {}

    /**
     * Removes quotes around a whole line, unless they enclose the path of a program. The shell would take the line for
     * one word.
     */
    static String unquoted(String line) {
        Matcher quoted = QUOTED.matcher(line);
        if (!quoted.matches()) {
            return line;
        }
        String inner =
                quoted.group(1) == null ? quoted.group(2) : quoted.group(1).replace("\\\"", "\"");
        return inner.startsWith("/") && new File(inner).isFile() ? line : inner.strip();
    }

    /** Returns why a line would fail: its syntax, or a missing first program. Does not run the line. */
    public static Optional<String> problem(String line) {
        Matcher program = PROGRAM.matcher(line);
        return run("/bin/sh -nc \"$1\"", CHECK_TIMEOUT, line)
                .map(failure -> "the check of its syntax " + failure)
                .or(() -> program.matches()
                        ? run(
                                        "case $1 in */*) test -x \"$1\" ;; *) command -v -- \"$1\" ;; esac",
                                        CHECK_TIMEOUT,
                                        program.group(1))
                                .map(_ -> "this machine has no program '" + program.group(1) + "'")
                        : Optional.empty());
    }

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
