package org.fulcrum.runtime.input;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** Finds the word that somebody has probably meant. */
public final class NearestWord {
    private static final int MAX_EDITS = 3;
    private static final int MIN_PREFIX_CHARS = 3;

    private NearestWord() {}

    /**
     * Returns the shortest choice that begins with the typed word, in any letter case. If there is none, returns the
     * choice with the fewest edits. At most a third of its letters may differ.
     */
    public static Optional<String> among(Collection<String> choices, String typed) {
        String word = typed.toLowerCase(Locale.ROOT);
        return choices.stream()
                .sorted()
                .filter(choice -> word.length() >= MIN_PREFIX_CHARS
                        && choice.toLowerCase(Locale.ROOT).startsWith(word))
                .min(Comparator.comparingInt(String::length))
                .or(() -> withFewestEdits(choices, word));
    }

    private static Optional<String> withFewestEdits(Collection<String> choices, String word) {
        ToIntFunction<String> distance = choice -> edits(choice.toLowerCase(Locale.ROOT), word);
        return choices.stream()
                .sorted()
                .filter(choice -> Math.abs(choice.length() - word.length()) <= MAX_EDITS
                        && distance.applyAsInt(choice) <= Math.min(MAX_EDITS, Math.ceilDiv(choice.length(), 3)))
                // n2 is another node than n1, and no typing error.
                .filter(choice ->
                        choice.equalsIgnoreCase(word) || !withoutDigits(choice).equalsIgnoreCase(withoutDigits(word)))
                .min(Comparator.comparingInt(distance));
    }

    /** Returns the end of an error: the nearest choice, or else all choices. {@code plural} names the choices. */
    public static String advice(Collection<String> choices, String typed, String plural) {
        return among(choices, typed)
                .map(near -> "did you mean " + near + "?")
                .orElseGet(() -> "known " + plural + " are " + String.join(", ", choices));
    }

    private static String withoutDigits(String word) {
        return word.replaceAll("[0-9]", "");
    }

    /** Counts the letters to insert, remove or replace, and the neighbours to swap. */
    private static int edits(String from, String to) {
        int[][] cost = new int[from.length() + 1][to.length() + 1];
        for (int i = 0; i <= from.length(); i++) {
            for (int j = 0; j <= to.length(); j++) {
                if (i == 0 || j == 0) {
                    cost[i][j] = i + j;
                    continue;
                }
                int replaced = cost[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                cost[i][j] = Math.min(replaced, 1 + Math.min(cost[i - 1][j], cost[i][j - 1]));
                if (i > 1
                        && j > 1
                        && from.charAt(i - 1) == to.charAt(j - 2)
                        && from.charAt(i - 2) == to.charAt(j - 1)) {
                    cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
                }
            }
        }
        return cost[from.length()][to.length()];
    }
}
