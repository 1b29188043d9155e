package org.fulcrum.runner;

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
 * @param times by {@link TestClass#name}
 */
record ClassTimes(Map<String, Time> times) {
    /** Shorter times and smaller differences are mostly noise. */
    private static final double MIN_SECONDS = 3;

    private static final double MIN_GROWTH_FACTOR = 1.25;
    private static final Time NEW_LAB_CLASS = new Time(30, 15);
    private static final Time NEW_UNIT_CLASS = new Time(1, 1);

    /**
     * The time of one class.
     *
     * @param cpuSeconds includes all processes that the class has started; 0 if the kernel does not count them
     */
    record Time(double wallSeconds, double cpuSeconds) {
        /** Returns the CPU time if it is known, because the wall time depends on the other classes that run. */
        double cost() {
            return cpuSeconds > 0 ? cpuSeconds : wallSeconds;
        }
    }

    /**
     * A class that costs more than expected.
     *
     * @param expectedSeconds empty for a new class
     */
    record Growth(String name, double seconds, OptionalDouble expectedSeconds) {
        double addedSeconds() {
            return seconds - expectedSeconds.orElse(0);
        }
    }

    static ClassTimes of(List<ClassResult> results) {
        Map<String, Time> times = new TreeMap<>();
        results.forEach(result -> times.put(result.name(), result.time()));
        return new ClassTimes(times);
    }

    /** Reads lines with the wall time, the CPU time and a name. */
    static ClassTimes read(Path file) throws IOException {
        Map<String, Time> times = new TreeMap<>();
        for (String line : Files.readAllLines(file)) {
            String[] words = line.split(" ");
            times.put(words[2], new Time(Double.parseDouble(words[0]), Double.parseDouble(words[1])));
        }
        return new ClassTimes(times);
    }

    /** Writes one line per class, in the order of the names. */
    void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>();
        new TreeMap<>(times)
                .forEach((name, time) -> lines.add(
                        String.format(Locale.ROOT, "%.1f %.1f %s", time.wallSeconds(), time.cpuSeconds(), name)));
        Files.write(file, lines);
    }

    /** Returns the recorded time of a class, or a guess for a new class. */
    Time expectedFor(TestClass test) {
        return times.getOrDefault(test.name(), test.needsLab() ? NEW_LAB_CLASS : NEW_UNIT_CLASS);
    }

    /** Returns the most expensive classes, beginning with the highest cost. */
    List<Map.Entry<String, Time>> mostExpensive(int count) {
        return times.entrySet().stream()
                .sorted(Comparator.comparingDouble(entry -> -entry.getValue().cost()))
                .limit(count)
                .toList();
    }

    private double costOf(String name) {
        return times.getOrDefault(name, new Time(0, 0)).cost();
    }

    /** Returns how many times more the median class costs than in another run. This compares the two machines. */
    double typicalFactor(ClassTimes reference) {
        double[] factors = times.keySet().stream()
                .filter(name -> reference.costOf(name) >= MIN_SECONDS)
                .mapToDouble(name -> costOf(name) / reference.costOf(name))
                .sorted()
                .toArray();
        return factors.length == 0 ? 1 : factors[(factors.length - 1) / 2];
    }

    /** Returns the classes that have grown more than the machine explains, the largest growth first. */
    List<Growth> growthSince(ClassTimes reference) {
        double factor = typicalFactor(reference);
        return times.keySet().stream()
                .map(name -> new Growth(
                        name,
                        costOf(name),
                        reference.times.containsKey(name)
                                ? OptionalDouble.of(factor * reference.costOf(name))
                                : OptionalDouble.empty()))
                .filter(growth -> growth.addedSeconds() >= MIN_SECONDS)
                .filter(growth -> growth.seconds()
                        >= MIN_GROWTH_FACTOR * growth.expectedSeconds().orElse(0))
                .sorted(Comparator.comparingDouble(Growth::addedSeconds).reversed())
                .toList();
    }
}
