package org.fulcrum.runtime.slurm.setup;

import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds and replaces lines of slurm.conf or of a shell script. Comments mark each change, so that it can be taken back
 * exactly.
 */
final class MarkedLines {
    private static final String ADDED = " # added by fulcrum slurm enable";
    private static final String ORIGINAL = "# replaced by fulcrum slurm enable: ";
    private static final Pattern REPLACEMENT = Pattern.compile("(?md)^" + ORIGINAL + "(.*)(?:\n.*" + ADDED + "\r?$)?");
    private static final Pattern ADDITION = Pattern.compile("(?md)^.*" + ADDED + "\r?$\n?");

    private MarkedLines() {}

    /** Adds a line at the start of another line, or at the end of a text that ends with a line break. */
    static String insert(String text, int offset, String line) {
        return text.substring(0, offset) + line + ADDED + "\n" + text.substring(offset);
    }

    /** Replaces the line between two offsets, and keeps the original as a comment. */
    static String replace(String text, int start, int end, String line) {
        if (text.substring(start, end).endsWith(ADDED)) { // the comment already has the original
            return text.substring(0, start) + line + text.substring(end);
        }
        return text.substring(0, start) + ORIGINAL + text.substring(start, end) + "\n" + line.stripTrailing() + ADDED
                + text.substring(end);
    }

    /** Takes back all changes, except those whose line {@code stays} accepts. */
    static String undo(String text, Predicate<String> stays) {
        String restored = REPLACEMENT
                .matcher(text)
                .replaceAll(
                        found -> Matcher.quoteReplacement(stays.test(found.group()) ? found.group() : found.group(1)));
        return ADDITION.matcher(restored).replaceAll(found -> stays.test(found.group()) ? "$0" : "");
    }
}
