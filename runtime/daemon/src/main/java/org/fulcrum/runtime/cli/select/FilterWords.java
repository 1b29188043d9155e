package org.fulcrum.runtime.cli.select;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.input.NearestWord;

/** Checks the words of a filter. */
public final class FilterWords {
    private FilterWords() {}

    /**
     * Returns a test for the typed words, in any letter case. A hyphen, an underscore and a space mean the same.
     * Without typed words, everything passes.
     *
     * @param kind names the words in the error for an unknown word
     */
    public static Predicate<String> anyOf(List<String> typed, List<String> known, String kind) {
        Set<String> wanted = new HashSet<>();
        for (String word : typed) {
            if (!known.contains(plain(word))) {
                throw CommandException.usage(
                        "unknown " + kind + " '" + word + "'; " + NearestWord.advice(known, word, "words"));
            }
            wanted.add(plain(word));
        }
        return word -> wanted.isEmpty() || wanted.contains(plain(word));
    }

    private static String plain(String word) {
        return word.toLowerCase(Locale.ROOT).replace('_', '-').replace(' ', '-');
    }
}
