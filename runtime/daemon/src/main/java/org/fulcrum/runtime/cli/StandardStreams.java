package org.fulcrum.runtime.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.fulcrum.runtime.cli.text.ExitStatus;

/** Makes the arguments and the output of a command independent of its locale, and notices output that is lost. */
public final class StandardStreams {
    private static final String ASCII = "ANSI_X3.4-1968";

    private StandardStreams() {}

    /**
     * With the locale C, the JVM replaces each byte outside ASCII. Returns the arguments as UTF-8 then, and prints
     * UTF-8.
     */
    public static String[] useUtf8UnlessSet(String[] arguments) {
        if (!ASCII.equals(System.getProperty("native.encoding"))) {
            return arguments;
        }
        System.setProperty("sun.stdout.encoding", "UTF-8"); // picocli reads these two
        System.setProperty("sun.stderr.encoding", "UTF-8");
        if (Stream.of(arguments).noneMatch(word -> word.contains("\uFFFD"))) {
            return arguments;
        }
        try {
            String[] all = new String(Files.readAllBytes(Path.of("/proc/self/cmdline")), StandardCharsets.UTF_8)
                    .split("\0", -1);
            return Arrays.copyOfRange(all, all.length - 1 - arguments.length, all.length - 1);
        } catch (IOException noProc) {
            return arguments;
        }
    }

    /** Returns the exit status of a command that has printed all its output. An earlier error keeps its status. */
    public static int statusAfterOutput(int status) {
        if (!System.out.checkError()) {
            return status;
        }
        if (!isPipe()) {
            System.err.println("fulcrum: cannot write the output; the disk may be full");
        }
        return status == ExitStatus.DONE ? ExitStatus.OUTPUT_LOST : status;
    }

    private static boolean isPipe() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString().matches("(pipe|socket):.*");
        } catch (IOException closed) {
            return false;
        }
    }
}
