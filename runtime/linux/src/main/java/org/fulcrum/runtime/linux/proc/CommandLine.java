package org.fulcrum.runtime.linux.proc;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/** Returns the command lines of processes as text for display. */
public final class CommandLine {
    /** Max length of the returned text, in characters. */
    static final int MAX_CHARS = 256;

    private CommandLine() {}

    /** Returns the command line of a process on this node; empty if the process is gone. */
    public static String of(int pid) {
        return of(Path.of("/proc", Integer.toString(pid)));
    }

    /** Returns the command line of the process with this directory in /proc. */
    public static String of(Path directory) {
        String line = new String(KernelFiles.bytes(directory.resolve("cmdline")), StandardCharsets.UTF_8)
                .replace('\0', ' ')
                .strip();
        String text =
                line.isEmpty() ? KernelFiles.read(directory.resolve("comm")).strip() : line;
        StringBuilder clean = new StringBuilder();
        text.chars().limit(MAX_CHARS).forEach(c -> clean.append(Character.isISOControl(c) ? ' ' : (char) c));
        return clean.toString();
    }
}
