package org.fulcrum.views.kit.data;

import java.util.List;
import java.util.Locale;

/** Accepts a row if each word of a filter text occurs in one of the row's texts. Ignores upper and lower case. */
public final class WordFilter {
    private final List<String> words;

    /** Splits a filter text into words. */
    public WordFilter(String text) {
        words = text.isBlank()
                ? List.of()
                : List.of(text.strip().toLowerCase(Locale.ROOT).split("\\s+", -1));
    }

    /** Returns whether the filter accepts every row. */
    public boolean isEmpty() {
        return words.isEmpty();
    }

    /** Returns whether each word occurs in one of the texts. */
    public boolean matches(String... texts) {
        String all = String.join("\n", texts).toLowerCase(Locale.ROOT);
        return words.stream().allMatch(all::contains);
    }
}
