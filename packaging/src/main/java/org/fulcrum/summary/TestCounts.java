package org.fulcrum.summary;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The numbers of tests in the reports of Surefire. */
record TestCounts(int tests, int failures, int errors, int skipped) {
    private static final Pattern SUITE = Pattern.compile("<testsuite [^>]*");

    /** Adds up the reports of all modules that were written since {@code start}. */
    static TestCounts read(Path repository, FileTime start) throws IOException {
        TestCounts sum = new TestCounts(0, 0, 0, 0);
        for (Path module : list(repository)) {
            for (Path report : list(module.resolve("target/surefire-reports"))) {
                if (report.getFileName().toString().matches("TEST-.*\\.xml")
                        && Files.getLastModifiedTime(report).compareTo(start) >= 0) {
                    Matcher suite = SUITE.matcher(Files.readString(report, StandardCharsets.ISO_8859_1));
                    sum = suite.find() ? sum.plus(suite.group()) : sum;
                }
            }
        }
        return sum;
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    private TestCounts plus(String suite) {
        return new TestCounts(
                tests + attribute(suite, "tests"),
                failures + attribute(suite, "failures"),
                errors + attribute(suite, "errors"),
                skipped + attribute(suite, "skipped"));
    }

    private static int attribute(String element, String name) {
        Matcher value = Pattern.compile(" " + name + "=\"(\\d+)\"").matcher(element);
        return value.find() ? Integer.parseInt(value.group(1)) : 0;
    }

    int passed() {
        return tests - failures - errors - skipped;
    }
}
