package org.fulcrum.summary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import org.fulcrum.summary.TestSummary.Scope;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TestSummaryTest {
    private static final Duration TOO_LONG = Duration.ofSeconds(16 * 60 + 5);

    private final Path repository;

    TestSummaryTest(@TempDir Path repository) {
        this.repository = repository;
    }

    @BeforeEach
    void writeFilesOfARun() throws IOException {
        write("target/test.started", "");
        write("target/test.log", """
                [INFO] Fulcrum postal ..................................... SUCCESS [ 20.1 s]
                [INFO] Fulcrum runtime .................................... FAILURE [02:10 min]
                """);
        write("testing/runner/class-times.txt", "10.0 A\n20.0 B\n30.0 C\n40.0 D\n0.5 Short\n");
    }

    private Path write(String file, String text) throws IOException {
        Files.createDirectories(repository.resolve(file).getParent());
        return Files.writeString(repository.resolve(file), text);
    }

    private String summary(Scope scope, Duration elapsed) throws IOException {
        return TestSummary.of(repository, scope, elapsed, true).text();
    }

    @Test
    void resultCountsOnlyTheReportsOfThisRun() throws IOException {
        String report = "<testsuite name=\"A\" tests=\"9\" errors=\"1\" skipped=\"0\" failures=\"2\">";
        write("a/target/surefire-reports/TEST-A.xml", report);
        write("b/target/surefire-reports/TEST-B.xml", report);
        Files.setLastModifiedTime(write("b/target/surefire-reports/TEST-Old.xml", report), FileTime.fromMillis(0));
        String text = TestSummary.of(repository, Scope.FIRST_TIER, Duration.ofSeconds(61), false)
                .text();
        assertTrue(text.contains(" 20.1 s  Fulcrum postal\n  02:10 min  Fulcrum runtime  FAILURE\n"), text);
        assertTrue(text.endsWith("18 tests in 1 min 1 s: 12 passed, 4 failed, 2 errors, 0 skipped. RED\n"), text);
    }

    @Test
    void failuresOfAllModulesAreListedAlthoughMavenHasSucceeded() throws IOException {
        write("target/test.log", """
                [ERROR] Tests run: 3, Failures: 1, Errors: 0, Skipped: 0, Time elapsed: 1 s <<< FAILURE! -- in x.A
                [ERROR] Tests run: 1, Failures: 1, Errors: 0, Skipped: 0, Time elapsed: 1 s <<< FAILURE! -- in x.Twice
                """);
        write("a/target/surefire-reports/TEST-x.A.xml", """
                <testsuite name="x.A" tests="3" errors="0" skipped="0" failures="1">
                  <testcase name="passes" classname="x.A" time="0.1"/>
                  <testcase name="fails" classname="x.A" time="0.1">
                    <failure message="expected: &lt;1&gt;&#10;more" type="T"><![CDATA[trace
                        Suppressed: java.lang.Exception: the logs of the lab are in /r/target/lab-logs/A.fails-1
                ]]></failure>
                  </testcase>
                </testsuite>
                """);
        write("b/target/surefire-reports/TEST-x.B.xml", """
                <testsuite name="x.B" tests="1" errors="1" skipped="0" failures="0">
                  <testcase name="" classname="x.B" time="0.1">
                    <error type="java.io.IOException"><![CDATA[trace]]></error>
                  </testcase>
                </testsuite>
                """);

        TestSummary summary = TestSummary.of(repository, Scope.ALL, Duration.ofSeconds(61), true);

        assertFalse(summary.isGreen());
        assertEquals("""
                Failures:
                  x.A.fails
                    expected: <1>
                    the logs of the lab are in /r/target/lab-logs/A.fails-1
                  x.B
                    java.io.IOException
                  x.Twice: see target/test.log

                4 tests in 1 min 1 s: 2 passed, 1 failed, 1 errors, 0 skipped. RED
                """, summary.text().substring(summary.text().indexOf("Failures:")));
    }

    @ParameterizedTest
    @CsvSource({"SUCCESS [ 20.1 s], true, true", "SUCCESS [ 20.1 s], false, false", "SKIPPED, true, false"})
    void runIsGreenOnlyIfAllModulesAreBuilt(String result, boolean isBuilt, boolean isGreen) throws IOException {
        write("target/test.log", "[INFO] Fulcrum views ........ " + result + "\n");
        TestSummary summary = TestSummary.of(repository, Scope.ALL, Duration.ZERO, isBuilt);
        assertEquals(isGreen, summary.isGreen());
        assertEquals(isGreen, summary.text().endsWith("GREEN\n"));
    }

    /** This machine needs twice the time for each class. */
    @Test
    void warningNamesGrownAndNewClasses() throws IOException {
        write("target/class-times.txt", "20.0 A\n40.0 B\n65.0 C\n200.0 D\n2.5 Short\n30.0 New\n1.0 Small\n");
        String text = summary(Scope.FIRST_TIER, TOO_LONG);
        assertTrue(text.contains("the first tier took 16 min 5 s; its budget is 15 min."), text);
        assertTrue(text.contains("@SecondTier:\n  200.0  D (expected 80 s)\n   30.0  New (new)\n\n"), text);
    }

    @Test
    void warningBlamesNoClassForASlowMachine() throws IOException {
        write("target/class-times.txt", "20.0 A\n40.0 B\n60.0 C\n80.0 D\n");
        String text = summary(Scope.FIRST_TIER, TOO_LONG);
        assertTrue(text.contains("2.00 times as long") && text.contains("No class has grown"), text);
        assertFalse(text.contains("@SecondTier"), text);
    }

    @ParameterizedTest
    @CsvSource({"FIRST_TIER, 900, false", "FIRST_TIER, 901, true", "ALL, 7200, false", "ALL, 7201, true"})
    @CsvSource("SELECTION, 9000, false")
    void eachScopeHasItsOwnLimit(Scope scope, long seconds, boolean warns) throws IOException {
        assertEquals(warns, summary(scope, Duration.ofSeconds(seconds)).contains("its budget is"));
    }

    /** A class with tests of both JUnit and jqwik runs twice. */
    @Test
    void timesOfOneClassAreAddedAndSorted() throws IOException {
        Path times = write("target/class-times.txt", "1.0 B\n2.5 A\n3.0 B\n");
        assertTrue(summary(Scope.SELECTION, TOO_LONG).contains("seconds:\n    4.0  B\n    2.5  A\n"));
        assertEquals(List.of("2.5 A", "4.0 B"), Files.readAllLines(times));
    }
}
