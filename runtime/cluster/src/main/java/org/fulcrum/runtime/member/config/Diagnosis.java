package org.fulcrum.runtime.member.config;

import java.util.Locale;

/**
 * The result of one check of a machine.
 *
 * @param check name of the check, for scripts
 * @param text what was checked, and what was found
 * @param fix what to do; empty for {@link Level#OK}
 */
public record Diagnosis(Level level, String check, String text, String fix) {
    /** The effect of a result. */
    public enum Level {
        /** Nothing is missing. */
        OK,
        /** Something optional is missing. */
        NOTE,
        /** The node works, but some programs may not move, or are at risk. */
        WARNING,
        /** The node does not work, or not with all other nodes. */
        ERROR;

        /** Returns a result with this level. */
        public Diagnosis of(String check, String text, String fix) {
            return new Diagnosis(this, check, text, fix);
        }

        /** Returns the name of this level in the output. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the result of a check that has passed. */
    public static Diagnosis ok(String check, String text) {
        return new Diagnosis(Level.OK, check, text, "");
    }
}
