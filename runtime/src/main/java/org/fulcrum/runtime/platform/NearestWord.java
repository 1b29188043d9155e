package org.fulcrum.runtime.platform;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds the word that somebody has probably meant. */
public final class NearestWord {
    private static final int MAX_EDITS = 3;

    private NearestWord() {}

    /** Returns the choice with the fewest edits, in any letter case. At most a third of its letters may differ. */
    public static Optional<String> among(Collection<String> choices, String typed) {
        String word = typed.toLowerCase(Locale.ROOT);
        return choices.stream()
                .sorted()
                .filter(choice -> Math.abs(choice.length() - word.length()) <= MAX_EDITS
                        && edits(choice, word) <= Math.min(MAX_EDITS, Math.ceilDiv(choice.length(), 3)))
                .min(Comparator.comparingInt(choice -> edits(choice, word)));
    }

    /** Returns the Levenshtein distance. */
    private static int edits(String from, String to) {
        int[] row = IntStream.rangeClosed(0, to.length()).toArray();
        for (int i = 0; i < from.length(); i++) {
            int diagonal = row[0]++;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = diagonal + (from.charAt(i) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[to.length()];
    }
}
