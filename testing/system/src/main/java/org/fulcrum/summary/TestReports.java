package org.fulcrum.summary;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The results in the reports of Surefire.
 *
 * @param failedTests one text per test that has a failure or an error
 */
record TestReports(int tests, int failures, int errors, int skipped, List<String> failedTests) {
    private static final Pattern SUITE = Pattern.compile("<testsuite [^>]*");

    /** Finds the start tags of a test and of its failure, and the stack trace. */
    private static final Pattern FAILED_TEST =
            Pattern.compile("(<testcase [^>]*>)\\s*(<(failure|error)\\b[^>]*>)(.*?)</testcase>", Pattern.DOTALL);

    private static final Pattern LAB_LOGS = Pattern.compile("the logs of the lab are in [^\\n\\]<]+");
    private static final int MAX_MESSAGE_CHARS = 200;

    /** Adds up the reports of all modules that were written since {@code start}. */
    static TestReports read(Path repository, FileTime start) throws IOException {
        TestReports sum = new TestReports(0, 0, 0, 0, List.of());
        for (Path module : Stream.concat(list(repository).stream(), list(repository.resolve("testing")).stream())
                .toList()) {
            for (Path report : list(module.resolve("target/surefire-reports"))) {
                if (report.getFileName().toString().matches("TEST-.*\\.xml")
                        && Files.getLastModifiedTime(report).compareTo(start) >= 0) {
                    sum = sum.plus(new String(Files.readAllBytes(report), StandardCharsets.UTF_8));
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
            return entries.sorted().toList();
        }
    }

    private TestReports plus(String report) {
        Matcher found = SUITE.matcher(report);
        String suite = found.find() ? found.group() : "";
        return new TestReports(
                tests + number(suite, "tests"),
                failures + number(suite, "failures"),
                errors + number(suite, "errors"),
                skipped + number(suite, "skipped"),
                Stream.concat(
                                failedTests.stream(),
                                FAILED_TEST.matcher(report).results().map(TestReports::describe))
                        .toList());
    }

    /** Returns the name of a failed test, the first line of its message, and the place of its lab's logs. */
    private static String describe(MatchResult test) {
        String method = attribute(test.group(1), "name");
        String cause = attribute(test.group(2), "message")
                .lines()
                .findFirst()
                .orElseGet(() -> attribute(test.group(2), "type"));
        Matcher logs = LAB_LOGS.matcher(test.group(4));
        return attribute(test.group(1), "classname")
                + (method.isEmpty() ? "" : "." + method)
                + "\n    "
                + cause.substring(0, Math.min(cause.length(), MAX_MESSAGE_CHARS))
                + (logs.find() ? "\n    " + logs.group() : "");
    }

    private static int number(String element, String name) {
        String value = attribute(element, name);
        return value.isEmpty() ? 0 : Integer.parseInt(value);
    }

    /** Returns an empty text if the attribute is missing. */
    private static String attribute(String element, String name) {
        Matcher value = Pattern.compile(" " + name + "=\"([^\"]*)\"").matcher(element);
        if (!value.find()) {
            return "";
        }
        return value.group(1)
                .replace("&#10;", "\n")
                .replace("&lt;", "<")
                .replace("&gt;", ">")
                .replace("&quot;", "\"")
                .replace("&apos;", "'")
                .replace("&amp;", "&");
    }

    int passed() {
        return tests - failures - errors - skipped;
    }
}
