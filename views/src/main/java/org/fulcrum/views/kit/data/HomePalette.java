package org.fulcrum.views.kit.data;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Assigns each home node one of {@value #SIZE} colours. The colour stays the same while the console runs.
 *
 * <p>The number at the end of a node name selects the colour, so n1, n2 and n3 look the same in every session. If that
 * colour is taken, the node gets the next free colour. With more than {@value #SIZE} home nodes, some nodes share a
 * colour. So the console always shows the name of the node next to the colour.
 */
public final class HomePalette {
    /** Number of colours; the stylesheets define {@code home-0} to {@code home-7}. */
    public static final int SIZE = 8;

    private final Map<String, Integer> colourNumbers = new LinkedHashMap<>();
    private final BitSet usedColours = new BitSet(SIZE);

    /** Returns the colour number of a home node, 0 to {@link #SIZE} - 1. */
    public int colourNumber(String home) {
        return colourNumbers.computeIfAbsent(home, this::assignColour);
    }

    /** Returns the style class for a home node's colour. */
    public String styleClass(String home) {
        return "home-" + colourNumber(home);
    }

    private int assignColour(String home) {
        int colour = preferredColour(home);
        if (usedColours.cardinality() < SIZE) {
            while (usedColours.get(colour)) {
                colour = (colour + 1) % SIZE;
            }
            usedColours.set(colour);
        }
        return colour;
    }

    private static int preferredColour(String home) {
        int start = home.length();
        while (start > 0 && Character.isDigit(home.charAt(start - 1))) {
            start--;
        }
        String digits = home.substring(Math.max(start, home.length() - 6));
        int number = digits.isEmpty() ? home.hashCode() : Integer.parseInt(digits) - 1;
        return Math.floorMod(number, SIZE);
    }
}
