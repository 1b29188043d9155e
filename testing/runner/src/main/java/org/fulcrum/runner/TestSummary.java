package org.fulcrum.runner;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.fulcrum.runner.Outcome.Status;

/** Describes a test run: the most expensive classes, an exceeded time budget, skipped tests and failures. */
final class TestSummary {
    private static final int LISTED_CLASSES = 20;

    private final Formatter text = new Formatter(Locale.ROOT);
    private final List<ClassResult> latest;
    private final boolean isGreen;

    /**
     * Writes the summary.
     *
     * @param reference the recorded times of this scope
     * @param isFormatted false if the format check has failed
     */
    TestSummary(Results results, Scope scope, ClassTimes reference, Duration elapsed, boolean isFormatted) {
        latest = results.latest();
        ClassTimes times = ClassTimes.of(latest);
        addMostExpensive(times);
        scope.budget().filter(budget -> elapsed.compareTo(budget) > 0).ifPresent(budget -> {
            text.format("%nThis run took %s; its budget is %d min.%n", describe(elapsed), budget.toMinutes());
            addGrowth(times, reference, scope);
        });
        List<String> repeated = results.passedOnlyWhenRepeated();
        List<String> failures = describeAll(Outcome::isFailure);
        if (!isFormatted) {
            failures.add("the format of the sources: run mvn spotless:apply, or see target/format.log");
        }
        addList("Skipped:", describeAll(outcome -> outcome.status() == Status.SKIPPED));
        addList("Passed only when repeated:", repeated);
        addList("Failures:", failures);
        isGreen = failures.isEmpty() && repeated.isEmpty();
        text.format(
                "%n%d tests in %s: %d passed, %d failed, %d errors, %d skipped. %s%n",
                latest.stream().mapToInt(result -> result.outcomes().size()).sum(),
                describe(elapsed),
                count(Status.PASSED),
                count(Status.FAILED),
                count(Status.ERROR),
                count(Status.SKIPPED),
                isGreen ? "GREEN" : "RED");
    }

    String text() {
        return text.toString();
    }

    boolean isGreen() {
        return isGreen;
    }

    private void addMostExpensive(ClassTimes times) {
        text.format("%nThe most expensive classes, in seconds:%n%7s %7s%n", "CPU", "wall");
        times.mostExpensive(LISTED_CLASSES).forEach(entry -> addTime(entry.getValue(), entry.getKey()));
        addTime(
                times.times().values().stream()
                        .reduce(
                                new ClassTimes.Time(0, 0),
                                (a, b) -> new ClassTimes.Time(
                                        a.wallSeconds() + b.wallSeconds(), a.cpuSeconds() + b.cpuSeconds())),
                "all " + latest.size() + " classes");
    }

    private void addTime(ClassTimes.Time time, String name) {
        String cpu = time.cpuSeconds() > 0 ? String.format(Locale.ROOT, "%.1f", time.cpuSeconds()) : "-";
        text.format("%7s %7.1f  %s%n", cpu, time.wallSeconds(), name);
    }

    private void addGrowth(ClassTimes times, ClassTimes reference, Scope scope) {
        text.format(
                "The median class took %.2f times as long as in %s.%n",
                times.typicalFactor(reference), scope.recordedTimes());
        List<ClassTimes.Growth> grown = times.growthSince(reference);
        if (grown.isEmpty()) {
            text.format("No class has grown more than the others.%n");
            return;
        }
        text.format(
                "These classes have grown more. Make them faster%s:%n",
                scope == Scope.FIRST_TIER ? ", or mark their variants with @SecondTier" : "");
        for (ClassTimes.Growth growth : grown) {
            String before = growth.expectedSeconds().isPresent()
                    ? "expected " + Math.round(growth.expectedSeconds().getAsDouble()) + " s"
                    : "new";
            text.format("%7.1f  %s (%s)%n", growth.seconds(), growth.name(), before);
        }
    }

    private List<String> describeAll(Predicate<Outcome> isListed) {
        List<String> tests = new ArrayList<>();
        for (ClassResult result : latest) {
            result.outcomes().stream().filter(isListed).map(result::describe).forEach(tests::add);
        }
        return tests;
    }

    private void addList(String heading, List<String> entries) {
        if (!entries.isEmpty()) {
            text.format("%n%s%n", heading);
            entries.forEach(entry -> text.format("%s", entry.indent(2)));
        }
    }

    private long count(Status status) {
        return latest.stream()
                .flatMap(result -> result.outcomes().stream())
                .filter(outcome -> outcome.status() == status)
                .count();
    }

    private static String describe(Duration time) {
        return time.toMinutes() + " min " + time.toSecondsPart() + " s";
    }
}
