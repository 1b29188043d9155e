package org.fulcrum.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Measures how many of the CPUs that this process may use are idle. */
final class IdleCpus {
    private static final double NANOS_PER_TICK = 1e7;

    private final List<String> allowed;
    private long ticks;
    private long nanos = System.nanoTime();

    IdleCpus() throws IOException {
        allowed = Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("Cpus_allowed_list:"))
                .flatMap(line -> List.of(line.split("\\s+")[1].split(",")).stream())
                .toList();
        ticks = readTicks();
    }

    /** Returns the mean number of idle CPUs since the last call. */
    double sinceLastCall() throws IOException {
        long ticksBefore = ticks;
        long nanosBefore = nanos;
        ticks = readTicks();
        nanos = System.nanoTime();
        return (ticks - ticksBefore) * NANOS_PER_TICK / (nanos - nanosBefore);
    }

    /** Adds the idle time and the time of waiting for I/O. */
    private long readTicks() throws IOException {
        return Files.readAllLines(Path.of("/proc/stat")).stream()
                .map(line -> line.split(" +"))
                .filter(words -> words[0].matches("cpu\\d+") && isAllowed(Integer.parseInt(words[0].substring(3))))
                .mapToLong(words -> Long.parseLong(words[4]) + Long.parseLong(words[5]))
                .sum();
    }

    private boolean isAllowed(int cpu) {
        return allowed.stream()
                .map(range -> range.split("-"))
                .anyMatch(ends -> Integer.parseInt(ends[0]) <= cpu && cpu <= Integer.parseInt(ends[ends.length - 1]));
    }
}
