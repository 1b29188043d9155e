package org.fulcrum.runtime.cli.program;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.linux.sys.NativePrograms;

/**
 * A native program of Fulcrum that starts other programs, for example {@code fulcrum-run}. If Fulcrum is installed, the
 * program is in the directory of the jar. Otherwise, a copy is unpacked from the jar.
 *
 * @param name name of the program's file
 * @param companions names of other files that the program needs in its own directory
 */
record Launcher(String name, List<String> companions) {
    /** Runs the program with these arguments on the current terminal. Waits for its end and returns its exit status. */
    int run(List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(path().toString()));
        command.addAll(arguments);
        return new ProcessBuilder(command).inheritIO().start().waitFor();
    }

    private Path path() throws IOException {
        Path installed = Path.of(System.getProperty("java.class.path", ""))
                .toAbsolutePath()
                .resolveSibling(name);
        return Files.isExecutable(installed) ? installed : unpack();
    }

    private Path unpack() throws IOException {
        Path parent = NativePrograms.executableDirectory(List.of(
                Path.of(System.getProperty("java.io.tmpdir", "/tmp")),
                Path.of("/var/tmp"),
                Path.of(System.getProperty("user.home", "/"), ".cache")));
        Path directory = Files.createTempDirectory(parent, "fulcrum");
        directory.toFile().deleteOnExit();
        for (String companion : companions) {
            NativePrograms.unpack(companion, directory).toFile().deleteOnExit();
        }
        Path copy = NativePrograms.unpack(name, directory);
        copy.toFile().deleteOnExit(); // the JVM deletes in reverse order: files first, then the directory
        return copy;
    }
}
