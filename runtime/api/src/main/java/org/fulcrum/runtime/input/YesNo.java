package org.fulcrum.runtime.input;

import java.util.Locale;
import java.util.Optional;

/** Reads the words for a switch. */
public final class YesNo {
    private YesNo() {}

    /** Reads yes, true, on, no, false and off, in any letter case; empty for other words. */
    public static Optional<Boolean> parse(String word) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "yes", "true", "on" -> Optional.of(true);
            case "no", "false", "off" -> Optional.of(false);
            default -> Optional.empty();
        };
    }
}
