package org.fulcrum.lab;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Files that are created once per test run, or else once per JVM. Compiling programs again for each lab would take
 * longer than most tests. Thread-safe.
 */
public final class PreparedFiles {
    private static final String SCRATCH_PROPERTY = "fulcrum.test.scratch";

    private PreparedFiles() {}

    /** Creates the files in an empty directory. */
    public interface Maker {
        void make(Path directory) throws IOException;
    }

    /**
     * Copies files to a directory. Creates the files first, if they do not exist yet.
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

    /** Returns the directory with a set of files, which the caller must not change. */
    public static synchronized Path prepare(String name, Maker maker) throws IOException {
        Path link = scratch().resolve(name);
        try (FileChannel lock = FileChannel.open(scratch().resolve(name + ".lock"), CREATE, WRITE);
                FileLock _ = lock.lock()) {
            if (!Files.exists(link)) {
                Path directory = Files.createTempDirectory(scratch(), name);
                maker.make(directory);
                Files.createSymbolicLink(link, directory);
            }
        }
        return link.toRealPath();
    }

    /** Returns the directory that {@code ./fulcrum test} gives to all its JVMs, or one for this JVM. */
    private static Path scratch() throws IOException {
        if (System.getProperty(SCRATCH_PROPERTY) == null) {
            Path directory = Files.createTempDirectory("fulcrum-prepared");
            Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> remove(directory)));
            System.setProperty(SCRATCH_PROPERTY, directory.toString());
        }
        return Path.of(System.getProperty(SCRATCH_PROPERTY));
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
