package org.fulcrum.summary;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;

/**
 * The times of the test classes in one run.
 *
 * @param seconds time per class, by its full name
 */
record ClassTimes(Map<String, Double> seconds) {
    /** Shorter times and smaller differences are mostly noise. */
    private static final double MIN_SECONDS = 3;

    private static final double MIN_GROWTH_FACTOR = 1.25;

    /**
     * A class that takes longer than expected.
     *
     * @param expectedSeconds empty for a new class
     */
    record Growth(String name, double seconds, OptionalDouble expectedSeconds) {
        double addedSeconds() {
            return seconds - expectedSeconds.orElse(0);
        }
    }

    /** Reads lines with seconds and a name. Adds the lines of one class. A missing file has no classes. */
    static ClassTimes read(Path file) throws IOException {
        Map<String, Double> seconds = new TreeMap<>();
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            String[] words = line.split(" ");
            seconds.merge(words[1], Double.parseDouble(words[0]), Double::sum);
        }
        return new ClassTimes(seconds);
    }

    /** Writes one line per class, in the order of the names. */
    void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>();
        new TreeMap<>(seconds).forEach((name, time) -> lines.add(String.format(Locale.ROOT, "%.1f %s", time, name)));
        Files.write(file, lines);
    }

    /** Returns the names of the slowest classes, the slowest first. */
    List<String> slowest(int count) {
        return seconds.keySet().stream()
                .sorted(Comparator.comparing(this::secondsOf).reversed())
                .limit(count)
                .toList();
    }

    double secondsOf(String name) {
        return seconds.getOrDefault(name, 0.0);
    }

    /** Returns how many times longer the median class takes than in another run. This compares the two machines. */
    double typicalFactor(ClassTimes reference) {
        double[] factors = seconds.keySet().stream()
                .filter(name -> reference.secondsOf(name) >= MIN_SECONDS)
                .mapToDouble(name -> secondsOf(name) / reference.secondsOf(name))
                .sorted()
                .toArray();
        return factors.length == 0 ? 1 : factors[(factors.length - 1) / 2];
    }

    /** Returns the classes that have grown more than the machine explains, the largest growth first. */
    List<Growth> growthSince(ClassTimes reference) {
        double factor = typicalFactor(reference);
        return seconds.keySet().stream()
                .map(name -> new Growth(
                        name,
                        secondsOf(name),
                        reference.seconds.containsKey(name)
                                ? OptionalDouble.of(factor * reference.secondsOf(name))
                                : OptionalDouble.empty()))
                .filter(growth -> growth.addedSeconds() >= MIN_SECONDS)
                .filter(growth -> growth.seconds()
                        >= MIN_GROWTH_FACTOR * growth.expectedSeconds().orElse(0))
                .sorted(Comparator.comparingDouble(Growth::addedSeconds).reversed())
                .toList();
    }
}
