package org.fulcrum.runtime.core.balance;

import java.util.Locale;
import java.util.stream.Stream;

/** Selects the jobs to which nodes may give a new home automatically. Their scratch files move with them. */
public enum JobAutomation {
    NONE,
    /** Jobs that were started with {@code --home best}. */
    BEST,
    ALL;

    /** Time that the move of a job takes in addition to that of one process with the same memory, in seconds. */
    public static final double EXTRA_MOVE_SECONDS = 0.5;

    /** Returns the level with the name that people type. */
    static JobAutomation parse(String word) {
        return Stream.of(values())
                .filter(level -> level.name().toLowerCase(Locale.ROOT).equals(word))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalArgumentException("jobMoves must be none, best or all, not '" + word + "'"));
    }

    /** Returns whether a job may move. */
    public boolean allows(boolean hasBestHome) {
        return this == ALL || this == BEST && hasBestHome;
    }

    /** Returns whether a decision still holds for the longer move of a whole job. */
    public static boolean pays(Decision decision, Parameters parameters) {
        return decision.cause() == Cause.MEMORY
                || decision.gainSeconds() > parameters.payback() * (decision.moveSeconds() + EXTRA_MOVE_SECONDS);
    }
}
