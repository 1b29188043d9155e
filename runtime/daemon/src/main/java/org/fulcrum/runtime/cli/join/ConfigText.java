package org.fulcrum.runtime.cli.join;

import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The text of a configuration file. A change preserves the other keys, their order and all comments. */
record ConfigText(String text) {
    /** Returns the value of a key; empty if the key is not set. Of several lines with the key, the last one counts. */
    Optional<String> value(String key) {
        return lastEntry(key).map(entry -> entry.group(1));
    }

    /** Returns the text with a new value for a key. */
    ConfigText with(String key, String value) {
        String line = key + "=" + value;
        if (value(key).equals(Optional.of(value))) {
            return this;
        }
        return new ConfigText(lastEntry(key)
                .map(entry -> text.substring(0, entry.start()) + line + text.substring(entry.end()))
                .orElse(text + (text.isEmpty() || text.endsWith("\n") ? "" : "\n") + line + "\n"));
    }

    /** An entry ends before a comment or at the end of its line. A backslash continues the line. */
    private Optional<MatchResult> lastEntry(String key) {
        return Pattern.compile("(?mi)^\\h*+" + Pattern.quote(key)
                        + "(?![\\w.])\\h*+[=:]?(?:\\h++(?!#))?((?:.*\\\\\\R)*+(?:\\S++|\\h++(?!#|$))*+)")
                .matcher(text)
                .results()
                .reduce((earlier, later) -> later);
    }
}
