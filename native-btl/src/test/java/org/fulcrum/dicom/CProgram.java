package org.fulcrum.dicom;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.testing.NativeCode;

/**
 * A compiled test program from {@code src/test/c}, linked with the DiCOM library.
 *
 * @param file path of the executable
 */
record CProgram(Path file) {
    /** Exit status and output of a program that has ended. */
    record Result(int status, String output) {}

    /** Compiles all source files whose names begin with the name of the program. */
    static CProgram compile(String name, Path directory) throws IOException, InterruptedException {
        Path file = directory.resolve(name);
        List<String> gcc = NativeCode.compileCommand(file);
        gcc.addAll(sources("src/test/c", name + "*.c"));
        gcc.addAll(library());
        assertEquals(new Result(0, ""), run(gcc));
        return new CProgram(file);
    }

    /** Returns the source files of the library. */
    static List<String> library() throws IOException {
        return sources("dicom", "*.c");
    }

    private static List<String> sources(String directory, String glob) throws IOException {
        try (Stream<Path> all = Files.list(Path.of(directory))) {
            return all.filter(file ->
                            file.getFileSystem().getPathMatcher("glob:" + glob).matches(file.getFileName()))
                    .map(Path::toString)
                    .toList();
        }
    }

    /** Runs this program and waits until it ends. */
    Result run(Object... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(file.toString()));
        Stream.of(arguments).map(Object::toString).forEach(command::add);
        return run(command);
    }

    /** Runs any command and waits until it ends. */
    static Result run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }
}
