package org.fulcrum.runner;

import java.util.List;

/**
 * The result of one attempt at a test class.
 *
 * @param name see {@link TestClass#name}
 * @param log the file with the output and the stack traces
 */
record ClassResult(String name, List<Outcome> outcomes, ClassTimes.Time time, String log) {
    List<Outcome> failures() {
        return outcomes.stream().filter(Outcome::isFailure).toList();
    }

    boolean hasPassed() {
        return failures().isEmpty();
    }

    /** Returns the full name of a test and the indented lines of its cause. */
    String describe(Outcome outcome) {
        String lines = outcome.isFailure() ? outcome.cause() + "\nthe output is in " + log : outcome.cause();
        return name + (outcome.test().isEmpty() ? "" : "." + outcome.test()) + "\n" + lines.indent(2);
    }
}
