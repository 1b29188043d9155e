package org.fulcrum.chaos;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * The scripts of a chaos run with jobs. Each script appends the numbers from 1 to the file {@code numbers}, and prints
 * only errors. When the file {@code end} exists, the script ends with status 7.
 */
enum JobKind {
    COUNTER("counter.sh"),
    POOL("pool.py"),
    ARRAY("array.sh"),
    DAEMON("daemon.sh"),
    MAKE("make.sh"),
    DIRECT_READER("direct-reader.py"),
    CONTAINER("container.sh"),
    CLIENT("client.py"),
    /** A job with one part per node. */
    RING("ring.py");

    private final String script;

    JobKind(String script) {
        this.script = script;
    }

    /** Returns the kinds of the jobs without parts that run side by side by default. */
    static List<JobKind> mix() {
        return List.of(ARRAY, ARRAY, ARRAY, POOL, DAEMON, MAKE, DIRECT_READER, COUNTER, CONTAINER, CLIENT);
    }

    /** Returns the name of the kind in the results. */
    String label() {
        return script.substring(0, script.indexOf('.'));
    }

    /** Copies the script into a directory. Returns the shell command that runs the script there. */
    String install(Path directory) throws IOException {
        try (InputStream text = Objects.requireNonNull(JobKind.class.getResourceAsStream(script), script)) {
            Files.copy(text, directory.resolve(script));
        }
        return (script.endsWith(".py") ? "python3 -I " : "bash ") + script;
    }
}
