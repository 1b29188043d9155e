package org.fulcrum.lab;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Saves the logs of labs after a failure. A lab deletes its files when it ends, often before the failure is known. So
 * the logs of the last 4 ended labs stay in memory. Thread-safe.
 */
public final class LabLogs {
    private static final int MAX_ENDED_LABS = 4;

    /** Of a longer log, only the end is saved. */
    private static final int MAX_LOG_BYTES = 4 << 20;

    private static final LabLogs OF_THIS_JVM = new LabLogs(Checkout.own().resolve("target/lab-logs"));

    private final Path archive;
    private final Set<Path> running = new HashSet<>();
    private final Deque<EndedLab> ended = new ArrayDeque<>();

    private record EndedLab(long endNanos, Map<Path, byte[]> logs) {}

    LabLogs(Path archive) {
        this.archive = archive;
    }

    /** Returns the logs of all labs that this JVM starts. They are saved below {@code target/lab-logs}. */
    public static LabLogs ofThisJvm() {
        return OF_THIS_JVM;
    }

    synchronized void noteStart(Path stateDirectory) {
        running.add(stateDirectory);
    }

    /** Must be called while the lab still has its files. */
    synchronized void noteEnd(Path stateDirectory) {
        if (running.remove(stateDirectory)) {
            ended.addLast(new EndedLab(System.nanoTime(), read(stateDirectory)));
        }
        if (ended.size() > MAX_ENDED_LABS) {
            ended.removeFirst();
        }
    }

    /**
     * Saves the logs of the labs that run, or that have ended since a time of {@link System#nanoTime}. Returns a new
     * directory whose name begins with {@code name}; empty if there are no logs.
     */
    public synchronized Optional<Path> save(String name, long sinceNanos) throws IOException {
        Map<Path, byte[]> logs = new TreeMap<>();
        ended.stream().filter(lab -> lab.endNanos() - sinceNanos >= 0).forEach(lab -> logs.putAll(lab.logs()));
        running.forEach(lab -> logs.putAll(read(lab)));
        if (logs.isEmpty()) {
            return Optional.empty();
        }
        Path directory = Files.createTempDirectory(Files.createDirectories(archive), name + "-");
        for (Map.Entry<Path, byte[]> log : logs.entrySet()) {
            Path file = directory.resolve(log.getKey());
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            Files.write(file, log.getValue());
        }
        return Optional.of(directory);
    }

    /** Returns the logs of a lab and its nodes, by paths such as {@code LAB/n1/runtime.log}. */
    private static Map<Path, byte[]> read(Path lab) {
        Map<Path, byte[]> logs = new TreeMap<>();
        List<Path> files = list(lab).stream()
                .flatMap(entry -> Files.isDirectory(entry) ? list(entry).stream() : Stream.of(entry))
                .filter(file -> file.toString().endsWith(".log") && Files.isRegularFile(file))
                .toList();
        for (Path file : files) {
            try (InputStream in = Files.newInputStream(file)) {
                in.skipNBytes(Math.max(0, Files.size(file) - MAX_LOG_BYTES));
                logs.put(file.subpath(lab.getNameCount() - 1, file.getNameCount()), in.readNBytes(MAX_LOG_BYTES));
            } catch (IOException e) {
                System.err.println("cannot read the log " + file + ": " + e.getMessage());
            }
        }
        return logs;
    }

    private static List<Path> list(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        } catch (NoSuchFileException labHasEnded) {
            return List.of();
        } catch (IOException e) {
            System.err.println("cannot search " + directory + " for logs: " + e.getMessage());
            return List.of();
        }
    }
}
