package org.fulcrum.runtime.api;

import java.util.Objects;

/**
 * One finding of preflight.
 *
 * @param severity whether the finding prevents the move
 * @param code short, stable code for programs, for example {@code shared-mapping}
 * @param text message for people: what was found, where, and what to do
 * @param kind the name of a {@code readiness.ObstacleKind}; empty for most findings
 */
public record Reason(Severity severity, String code, String text, String kind) {
    /** Accepts a missing kind, because the JSON of older releases has none. */
    public Reason {
        kind = Objects.requireNonNullElse(kind, "");
    }

    /** Creates a finding without a kind. */
    public Reason(Severity severity, String code, String text) {
        this(severity, code, text, "");
    }

    /** The effect of a finding on the move. */
    public enum Severity {
        /** Information only. */
        NOTE,
        /** The move is possible but costs more than usual. */
        WARNING,
        /** The move is not possible. */
        BLOCKER
    }

    /** Returns the same finding with another text. */
    public Reason withText(String newText) {
        return new Reason(severity, code, newText, kind);
    }

    /** Returns a finding that prevents the move. */
    public static Reason blocker(String code, String text) {
        return new Reason(Severity.BLOCKER, code, text);
    }

    /** Returns a finding that makes the move more expensive. */
    public static Reason warning(String code, String text) {
        return new Reason(Severity.WARNING, code, text);
    }

    /** Returns a finding that is only information. */
    public static Reason note(String code, String text) {
        return new Reason(Severity.NOTE, code, text);
    }
}
