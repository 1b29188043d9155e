package org.fulcrum.summary;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes a test run: the time per module, the slowest classes, an exceeded time limit, and the failures. */
public final class TestSummary {
    private static final Duration FIRST_TIER_LIMIT = Duration.ofMinutes(15);
    private static final Duration ALL_LIMIT = Duration.ofHours(2);
    private static final int SLOWEST_CLASSES = 20;
    private static final String TIMES = "target/class-times.txt";
    private static final String REFERENCE_TIMES = "testing/runner/class-times.txt";
    private static final Pattern MODULE = Pattern.compile("\\[INFO] (Fulcrum.*?) \\.+ ([A-Z]+)(?: \\[ *(.*)])?");
    private static final Pattern FAILED_CLASS = Pattern.compile("\\[ERROR] Tests run: .* <<< .* in (\\S+)");

    private final Path repository;
    private final Formatter text = new Formatter(Locale.ROOT);
    private final List<String> failures = new ArrayList<>();

    /** The tests that have run. */
    enum Scope {
        FIRST_TIER,
        ALL,
        /** A selection of tests, which has no time limit. */
        SELECTION
    }

    private TestSummary(Path repository) {
        this.repository = repository;
    }

    /**
     * Prints the summary, and exits with 1 after any failure. The arguments are the repository, the scope, the seconds
     * and the exit status of the build.
     */
    public static void main(String[] arguments) throws IOException {
        TestSummary summary = of(
                Path.of(arguments[0]),
                Scope.valueOf(arguments[1]),
                Duration.ofSeconds(Long.parseLong(arguments[2])),
                arguments[3].equals("0"));
        System.out.print(summary.text());
        System.exit(summary.isGreen() ? 0 : 1);
    }

    /** Returns the summary of the run whose files are in the repository. Also sorts the file with its times. */
    static TestSummary of(Path repository, Scope scope, Duration elapsed, boolean isBuilt) throws IOException {
        TestSummary summary = new TestSummary(repository);
        ClassTimes times = ClassTimes.read(repository.resolve(TIMES));
        times.write(repository.resolve(TIMES));
        summary.addModules();
        summary.addSlowest(times);
        if (scope == Scope.FIRST_TIER && elapsed.compareTo(FIRST_TIER_LIMIT) > 0) {
            summary.addOverrun("the first tier", elapsed, FIRST_TIER_LIMIT);
            summary.addGrowth(times);
        } else if (scope == Scope.ALL && elapsed.compareTo(ALL_LIMIT) > 0) {
            summary.addOverrun("the whole suite", elapsed, ALL_LIMIT);
        }
        summary.addResult(elapsed, isBuilt);
        return summary;
    }

    String text() {
        return text.toString();
    }

    boolean isGreen() {
        return failures.isEmpty();
    }

    private List<Matcher> findInLog(Pattern line) throws IOException {
        return Files.readAllLines(repository.resolve("target/test.log"), StandardCharsets.ISO_8859_1).stream()
                .map(line::matcher)
                .filter(Matcher::matches)
                .toList();
    }

    private void addModules() throws IOException {
        text.format("%nTime per module, including its build:%n");
        for (Matcher module : findInLog(MODULE)) {
            boolean isComplete = module.group(2).equals("SUCCESS");
            String time = Objects.requireNonNullElse(module.group(3), "");
            text.format("%11s  %s%s%n", time, module.group(1), isComplete ? "" : "  " + module.group(2));
            if (!isComplete) {
                failures.add(module.group(1) + ": " + module.group(2) + ", so not all of its tests may have run");
            }
        }
    }

    private void addSlowest(ClassTimes times) {
        text.format("%nSlowest test classes, in seconds:%n");
        times.slowest(SLOWEST_CLASSES).forEach(name -> text.format("%7.1f  %s%n", times.secondsOf(name), name));
    }

    private void addOverrun(String tests, Duration elapsed, Duration limit) {
        text.format(
                "%nOn this machine, %s took %s; its budget is %d min.%n", tests, describe(elapsed), limit.toMinutes());
    }

    private void addGrowth(ClassTimes times) throws IOException {
        ClassTimes reference = ClassTimes.read(repository.resolve(REFERENCE_TIMES));
        text.format(
                "The median class took %.2f times as long as in %s.%n",
                times.typicalFactor(reference), REFERENCE_TIMES);
        List<ClassTimes.Growth> grown = times.growthSince(reference);
        if (grown.isEmpty()) {
            text.format("No class has grown more than the others.%n");
            return;
        }
        text.format("These classes have grown more. Make them faster, or mark their variants with @SecondTier:%n");
        for (ClassTimes.Growth growth : grown) {
            String before = growth.expectedSeconds().isPresent()
                    ? "expected " + Math.round(growth.expectedSeconds().getAsDouble()) + " s"
                    : "new";
            text.format("%7.1f  %s (%s)%n", growth.seconds(), growth.name(), before);
        }
    }

    private void addResult(Duration elapsed, boolean isBuilt) throws IOException {
        TestReports reports =
                TestReports.read(repository, Files.getLastModifiedTime(repository.resolve("target/test.started")));
        failures.addAll(reports.failedTests());
        // A class that runs twice overwrites its first report.
        findInLog(FAILED_CLASS).stream()
                .map(line -> line.group(1))
                .distinct()
                .filter(name -> reports.failedTests().stream().noneMatch(test -> test.startsWith(name)))
                .forEach(name -> failures.add(name + ": see target/test.log"));
        if (!isBuilt) {
            failures.add("a step of the build: see target/test.log");
        } else if (failures.isEmpty() && reports.failures() + reports.errors() > 0) {
            failures.add("tests without a name: see */target/surefire-reports");
        }
        if (!isGreen()) {
            text.format("%nFailures:%n");
            failures.forEach(failure -> text.format("  %s%n", failure));
        }
        text.format(
                "%n%d tests in %s: %d passed, %d failed, %d errors, %d skipped. %s%n",
                reports.tests(),
                describe(elapsed),
                reports.passed(),
                reports.failures(),
                reports.errors(),
                reports.skipped(),
                isGreen() ? "GREEN" : "RED");
    }

    private static String describe(Duration time) {
        return time.toMinutes() + " min " + time.toSecondsPart() + " s";
    }
}
