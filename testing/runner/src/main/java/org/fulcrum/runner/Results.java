package org.fulcrum.runner;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The results of a run and of all its continuations. A file has one line of JSON per attempt at a class. */
final class Results {
    private static final Gson GSON = new Gson();

    private final Path file;
    private final List<ClassResult> attempts = new ArrayList<>();

    /** Reads the file, if it exists. Removes a last line that a crash has cut off. */
    Results(Path file) throws IOException {
        this.file = file;
        if (Files.exists(file)) {
            String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            String complete = text.substring(0, text.lastIndexOf('\n') + 1);
            if (complete.length() < text.length()) {
                Files.writeString(file, complete);
            }
            complete.lines().forEach(line -> attempts.add(GSON.fromJson(line, ClassResult.class)));
        }
    }

    void add(ClassResult result) throws IOException {
        attempts.add(result);
        Files.writeString(file, GSON.toJson(result) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    long attemptsAt(String name) {
        return attempts.stream().filter(result -> result.name().equals(name)).count();
    }

    boolean hasPassed(String name) {
        return attempts.stream().anyMatch(result -> result.name().equals(name) && result.hasPassed());
    }

    /** Returns the last attempt at each class, in the order of the names. */
    List<ClassResult> latest() {
        Map<String, ClassResult> latest = new TreeMap<>();
        attempts.forEach(result -> latest.put(result.name(), result));
        return List.copyOf(latest.values());
    }

    /** Describes each failure of an earlier attempt that the last attempt at its class does not have. */
    List<String> passedOnlyWhenRepeated() {
        List<String> tests = new ArrayList<>();
        for (ClassResult last : latest()) {
            List<String> failing = last.failures().stream().map(Outcome::test).toList();
            for (ClassResult attempt : attempts) {
                if (attempt.name().equals(last.name()) && !failing.contains("")) {
                    attempt.failures().stream()
                            .filter(failure -> !failing.contains(failure.test()))
                            .forEach(failure -> tests.add(attempt.describe(failure)));
                }
            }
        }
        return tests;
    }

    /** Deletes the file if no class has to be repeated. The same command then starts a new run. */
    void forgetIfAllHavePassed() throws IOException {
        if (latest().stream().allMatch(ClassResult::hasPassed)) {
            Files.deleteIfExists(file);
        }
    }
}
