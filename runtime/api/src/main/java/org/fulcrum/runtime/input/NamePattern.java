package org.fulcrum.runtime.input;

import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A pattern as in a shell: {@code *} stands for any text, {@code ?} for one character, {@code [23]} for one of these.
 */
public final class NamePattern {
    private static final int MAX_CHARS = 256;
    private static final Pattern TOKEN = Pattern.compile("(?s)\\[([!^]?)((?:\\w-\\w|[\\w.])++)]|.");

    private final Pattern pattern;

    /** Throws {@link IllegalArgumentException} for a pattern that is too long or has a wrong range. */
    public NamePattern(String text) {
        if (text.length() > MAX_CHARS) {
            throw new IllegalArgumentException("a pattern has at most " + MAX_CHARS + " characters");
        }
        List<String> parts =
                Stream.of(text.split("\\*", -1)).map(NamePattern::regexOf).toList();
        StringBuilder regex = new StringBuilder(parts.getFirst());
        for (int i = 1; i < parts.size(); i++) {
            // The first place of a middle part is always the best one. Trying others would take exponential time.
            regex.append(i < parts.size() - 1 ? "(?>.*?" + parts.get(i) + ")" : ".*" + parts.get(i));
        }
        try {
            pattern = Pattern.compile(regex.toString(), Pattern.DOTALL);
        } catch (PatternSyntaxException reversed) {
            throw new IllegalArgumentException("a range in brackets must begin with its smaller end", reversed);
        }
    }

    private static String regexOf(String part) {
        return TOKEN.matcher(part)
                .results()
                .map(token -> token.group(2) != null
                        ? (token.group(1).isEmpty() ? "[" : "[^") + token.group(2) + "]"
                        : token.group().equals("?") ? "." : Pattern.quote(token.group()))
                .collect(Collectors.joining());
    }

    /** Returns whether the pattern matches a whole text. */
    public boolean matches(String text) {
        return pattern.matcher(text).matches();
    }
}
