package org.fulcrum.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.fulcrum.runner.Outcome.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TestSummaryTest {
    private static final Duration TOO_LONG = Duration.ofSeconds(16 * 60 + 5);
    private static final Outcome PASSED = new Outcome("works", Status.PASSED, "");
    private static final Outcome FAILED = new Outcome("works", Status.FAILED, "expected: <1>");

    private final Path file;
    private final ClassTimes reference;

    TestSummaryTest(@TempDir Path directory) throws IOException {
        file = directory.resolve("results");
        reference = ClassTimes.read(
                Files.writeString(directory.resolve("times"), "99 10 A\n99 20 B\n99 30 C\n99 40 D\n1 0.5 Short\n"));
    }

    /** Each call reads the file again, as a continued run does. */
    private void add(String name, double cpuSeconds, Outcome... outcomes) throws IOException {
        new Results(file)
                .add(new ClassResult(name, List.of(outcomes), new ClassTimes.Time(1, cpuSeconds), name + ".log"));
    }

    private TestSummary summary(Scope scope, Duration elapsed) throws IOException {
        return new TestSummary(new Results(file), scope, reference, elapsed, true);
    }

    @Test
    void failuresAndSkippedTestsAreListed() throws IOException {
        add("A", 1, new Outcome("other", Status.PASSED, ""), FAILED, new Outcome("rare", Status.SKIPPED, "no MPI"));
        add("B", 1, new Outcome("", Status.ERROR, "no lab\nthe logs of the lab are in /logs"));

        TestSummary summary = summary(Scope.ALL, Duration.ofSeconds(61));

        assertFalse(summary.isGreen());
        assertEquals("""
                Skipped:
                  A.rare
                    no MPI

                Failures:
                  A.works
                    expected: <1>
                    the output is in A.log
                  B
                    no lab
                    the logs of the lab are in /logs
                    the output is in B.log

                4 tests in 1 min 1 s: 1 passed, 1 failed, 1 errors, 1 skipped. RED
                """, summary.text().substring(summary.text().indexOf("Skipped:")));
    }

    @Test
    void runWithATestThatPassedOnlyWhenRepeatedIsNotGreen() throws IOException {
        add("A", 1, FAILED);
        add("B", 1, PASSED);
        assertFalse(new Results(file).hasPassed("A"));
        add("A", 1, PASSED);

        TestSummary summary = summary(Scope.ALL, Duration.ZERO);

        assertFalse(summary.isGreen());
        assertTrue(summary.text().contains("Passed only when repeated:\n  A.works\n    expected"), summary.text());
        assertTrue(summary.text().endsWith("2 passed, 0 failed, 0 errors, 0 skipped. RED\n"), summary.text());
    }

    @Test
    void resultsStayUntilAllClassesHavePassed() throws IOException {
        add("A", 1, PASSED);
        add("B", 1, FAILED);
        new Results(file).forgetIfAllHavePassed();
        assertTrue(new Results(file).hasPassed("A"));

        add("B", 1, PASSED);
        new Results(file).forgetIfAllHavePassed();
        assertFalse(new Results(file).hasPassed("A"));
    }

    @Test
    void lineThatACrashHasCutOffIsIgnored() throws IOException {
        add("A", 1, PASSED);
        Files.writeString(file, "{\"name\":\"B\",\"outc", StandardOpenOption.APPEND);
        add("C", 1, PASSED);

        assertEquals(
                List.of("A", "C"),
                new Results(file).latest().stream().map(ClassResult::name).toList());
    }

    @ParameterizedTest
    @CsvSource({"true, GREEN", "false, RED"})
    void runIsGreenOnlyIfTheSourcesAreFormatted(boolean isFormatted, String verdict) throws IOException {
        add("A", 1, PASSED);
        TestSummary summary = new TestSummary(new Results(file), Scope.ALL, reference, Duration.ZERO, isFormatted);
        assertEquals(isFormatted, summary.isGreen());
        assertTrue(summary.text().endsWith(verdict + "\n"), summary.text());
    }

    /** This machine needs twice the time for each class. */
    @Test
    void warningNamesGrownAndNewClasses() throws IOException {
        for (var time : Map.of("A", 20, "B", 40, "C", 65, "D", 200, "Short", 2, "New", 30, "Small", 1)
                .entrySet()) {
            add(time.getKey(), time.getValue(), PASSED);
        }
        String text = summary(Scope.FIRST_TIER, TOO_LONG).text();
        assertTrue(text.contains("wall\n  200.0     1.0  D\n   65.0     1.0  C\n"), text);
        assertTrue(text.contains("This run took 16 min 5 s; its budget is 12 min."), text);
        assertTrue(text.contains("@SecondTier:\n  200.0  D (expected 80 s)\n   30.0  New (new)\n\n"), text);
    }

    @Test
    void warningBlamesNoClassForASlowMachine() throws IOException {
        for (var time : Map.of("A", 20, "B", 40, "C", 60, "D", 80).entrySet()) {
            add(time.getKey(), time.getValue(), PASSED);
        }
        String text = summary(Scope.FIRST_TIER, TOO_LONG).text();
        assertTrue(text.contains("2.00 times as long") && text.contains("No class has grown"), text);
        assertFalse(text.contains("@SecondTier"), text);
    }

    @ParameterizedTest
    @CsvSource({"FIRST_TIER, 720, false", "FIRST_TIER, 721, true", "ALL, 5400, false", "ALL, 5401, true"})
    @CsvSource("SELECTION, 9000, false")
    void eachScopeHasItsOwnBudget(Scope scope, long seconds, boolean warns) throws IOException {
        assertEquals(warns, summary(scope, Duration.ofSeconds(seconds)).text().contains("its budget is"));
    }
}
