package org.fulcrum.runner;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.fulcrum.runner.Outcome.Status;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/** Collects the outcomes of one class, and prints its tests and stack traces. Thread-safe. */
final class OutcomeListener implements TestExecutionListener {
    private static final int MAX_MESSAGE_CHARS = 200;

    /** The start of a message that {@code FailedLabTests} adds to a failure. */
    private static final String LAB_LOGS = "the logs of the lab are in ";

    private final TestPlan plan;
    private final List<Outcome> outcomes = new ArrayList<>();

    OutcomeListener(TestPlan plan) {
        this.plan = plan;
    }

    synchronized List<Outcome> outcomes() {
        return List.copyOf(outcomes);
    }

    @Override
    public synchronized void executionSkipped(TestIdentifier test, String reason) {
        add(test, Status.SKIPPED, reason);
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Throwable thrown = result.getThrowable().orElse(null);
        if (result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) {
            if (test.isTest()) {
                add(test, Status.PASSED, "");
            }
        } else if (thrown == null) {
            add(test, Status.ERROR, result.toString());
        } else if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            add(test, Status.SKIPPED, describe(thrown));
        } else {
            add(test, thrown instanceof AssertionError ? Status.FAILED : Status.ERROR, describe(thrown));
            thrown.printStackTrace(System.out);
        }
    }

    private void add(TestIdentifier test, Status status, String cause) {
        Outcome outcome = new Outcome(nameOf(test), status, cause);
        outcomes.add(outcome);
        System.out.printf("%tT %s %s%n", System.currentTimeMillis(), status, outcome.test());
    }

    /** Returns an empty name for a top-level class and for an engine. */
    private String nameOf(TestIdentifier test) {
        TestIdentifier parent = plan.getParent(test).orElse(null);
        if (parent == null || plan.getRoots().contains(parent)) {
            return "";
        }
        String name = test.getLegacyReportingName().replaceFirst("\\(.*\\)", "");
        boolean isInNestedClass = parent.getSource().orElse(null) instanceof ClassSource
                && !nameOf(parent).isEmpty();
        return isInNestedClass ? parent.getDisplayName() + "." + name : name;
    }

    /** Returns the first line of the message, and the place of the lab's logs. */
    private static String describe(Throwable thrown) {
        String line = Objects.requireNonNullElse(thrown.getMessage(), "")
                .lines()
                .filter(text -> !text.isBlank())
                .findFirst()
                .orElse(thrown.getClass().getName());
        return line.substring(0, Math.min(line.length(), MAX_MESSAGE_CHARS))
                + List.of(thrown.getSuppressed()).stream()
                        .map(note -> String.valueOf(note.getMessage()))
                        .filter(note -> note.startsWith(LAB_LOGS))
                        .map(note -> "\n" + note)
                        .collect(Collectors.joining());
    }
}
