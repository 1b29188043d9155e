package org.fulcrum.lab;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Files that are created once per JVM and then copied to each lab. Compiling them again for each lab would take longer
 * than most tests. Thread-safe.
 */
final class PreparedFiles {
    private static final Map<String, Path> PREPARED = new TreeMap<>();

    private PreparedFiles() {}

    /** Creates the files in an empty directory. */
    interface Maker {
        void make(Path directory) throws IOException;
    }

    /**
     * Copies files to a directory. Creates the files first, if this JVM has not created them yet.
     *
     * @param name name of the set of files
     * @param maker creates the files; called once per name
     * @param to target directory; created if it does not exist
     */
    static void copy(String name, Maker maker, Path to) throws IOException {
        Path from = prepare(name, maker);
        Files.createDirectories(to);
        run(List.of("cp", "-a", from + "/.", to.toString()));
    }

    private static synchronized Path prepare(String name, Maker maker) throws IOException {
        Path prepared = PREPARED.get(name);
        if (prepared != null) {
            return prepared;
        }
        Path directory = Files.createTempDirectory("fulcrum-" + name);
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> remove(directory)));
        maker.make(directory);
        PREPARED.put(name, directory);
        return directory;
    }

    private static void remove(Path directory) {
        try {
            run(List.of("rm", "-rf", directory.toString()));
        } catch (IOException e) {
            System.err.println("cannot delete " + directory + ": " + e.getMessage());
        }
    }

    /** Runs a command and waits for its end. If the command fails, the exception contains its output. */
    static void run(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new IOException(String.join(" ", command) + " failed: " + printed);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }
}
