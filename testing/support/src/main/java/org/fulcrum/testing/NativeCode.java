package org.fulcrum.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Gives a test with {@link Sanitized} the normal or the sanitized build of the C code. */
public final class NativeCode {
    private static final Optional<Path> SANITIZED =
            Optional.ofNullable(System.getProperty("fulcrum.test.sanitized")).map(Path::of);

    private NativeCode() {}

    /** Returns true in the second run of a class. */
    public static boolean isSanitized() {
        return SANITIZED.isPresent();
    }

    /** Returns the absolute path of a program of the module {@code native-btl}, for the tests of that module. */
    public static Path program(String name) {
        return SANITIZED.orElse(Path.of("target/native")).resolve(name).toAbsolutePath();
    }

    /** Returns a command that compiles a program. The caller appends the source files. */
    public static List<String> compileCommand(Path program) throws IOException {
        List<String> gcc = new ArrayList<>(List.of("gcc", "-O2", "-std=gnu11", "-Wall", "-Wextra", "-Werror"));
        if (SANITIZED.isPresent()) {
            gcc.addAll(List.of(Files.readString(SANITIZED.get().resolve("gcc-options"))
                    .strip()
                    .split(" ")));
        }
        gcc.addAll(List.of("-o", program.toString()));
        return gcc;
    }
}
