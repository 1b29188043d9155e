package org.fulcrum.views.kit.data;

import java.util.Comparator;

/** Sorts names by the number at their end, so that n2 comes before n10. */
public enum NameOrder implements Comparator<String> {
    /** The only instance. */
    INSTANCE;

    @Override
    public int compare(String a, String b) {
        int prefixA = prefixLength(a);
        int prefixB = prefixLength(b);
        int byPrefix = a.substring(0, prefixA).compareTo(b.substring(0, prefixB));
        if (byPrefix != 0) {
            return byPrefix;
        }
        int byLength = Integer.compare(a.length() - prefixA, b.length() - prefixB);
        return byLength != 0 ? byLength : a.compareTo(b);
    }

    /** Returns the length of the name without the digits at its end. */
    private static int prefixLength(String name) {
        int end = name.length();
        while (end > 0 && name.charAt(end - 1) >= '0' && name.charAt(end - 1) <= '9') {
            end--;
        }
        return end;
    }
}
