package org.fulcrum.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Describes the JVMs that run the tests of one module.
 *
 * @param module the directory of the module, which is also the working directory
 * @param isSanitized true if the tests use C code that was built with sanitizers
 */
record TestJvm(Path module, List<String> options, String classPath, boolean isSanitized) {
    /**
     * Written by the Maven profile {@code test-runner}: a line of options, the class path, then one option per line.
     */
    private static final String DESCRIPTION = "target/test-jvm.txt";

    /** Returns a JVM for each module that Maven has just built and that has tests. */
    static List<TestJvm> readAll(Path repository, List<String> properties) throws IOException {
        List<TestJvm> jvms = new ArrayList<>();
        try (Stream<Path> directories = Files.walk(repository, 2)) {
            for (Path module : directories.sorted().toList()) {
                if (Files.exists(module.resolve(DESCRIPTION)) && Files.exists(module.resolve("target/test-classes"))) {
                    List<String> lines = Files.readAllLines(module.resolve(DESCRIPTION));
                    List<String> options =
                            new ArrayList<>(List.of(lines.getFirst().strip().split(" +")));
                    options.addAll(lines.subList(2, lines.size()));
                    options.addAll(properties);
                    jvms.add(new TestJvm(module, List.copyOf(options), lines.get(1), false));
                }
            }
        }
        return jvms;
    }

    /** Returns the same JVM with the sanitized programs, which are below {@code resources} as in the jar. */
    TestJvm withSanitizers(Path resources) {
        List<String> more = new ArrayList<>(options);
        more.add("-Dfulcrum.test.sanitized=" + resources.resolve("native/x86_64"));
        return new TestJvm(module, List.copyOf(more), resources + ":" + classPath, true);
    }
}
