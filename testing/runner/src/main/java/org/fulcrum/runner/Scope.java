package org.fulcrum.runner;

import java.time.Duration;
import java.util.Optional;

/** The tests that a run includes. */
enum Scope {
    FIRST_TIER,
    ALL,
    SELECTION;

    /** Returns the time that the run should take at most on two cores, with its build. */
    Optional<Duration> budget() {
        return switch (this) {
            case FIRST_TIER -> Optional.of(Duration.ofMinutes(12));
            case ALL -> Optional.of(Duration.ofMinutes(90));
            case SELECTION -> Optional.empty();
        };
    }

    /** Returns the file in the repository with the expected time of each class. */
    String recordedTimes() {
        return this == FIRST_TIER ? "testing/runner/class-times.txt" : "testing/runner/class-times-all.txt";
    }
}
