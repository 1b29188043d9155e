package org.fulcrum.runtime.cli.text;

import java.util.Locale;

/** Formats numbers with their units for people. All methods are pure functions. */
public final class Amount {
    private Amount() {}

    public static String percent(double percent) {
        return String.format(Locale.ROOT, "%.0f %%", percent);
    }

    /** Formats the part of time in which tasks waited for a resource, in percent. The kernel calls it pressure. */
    public static String pressure(double percent) {
        return String.format(Locale.ROOT, "%.1f %%", percent);
    }

    public static String millis(double millis) {
        return millis < 10_000
                ? String.format(Locale.ROOT, "%.0f ms", millis)
                : String.format(Locale.ROOT, "%.1f s", millis / 1000);
    }

    public static String age(long millis) {
        return millis < 60_000
                ? String.format(Locale.ROOT, "%.1f s", millis / 1000.0)
                : String.format(Locale.ROOT, "%.0f min", millis / 60_000.0);
    }

    /** Formats a time such as {@code 0.3 s}, {@code 77 s}, {@code 12 min 5 s} or {@code 30 h 2 min}. */
    public static String time(double seconds) {
        long whole = Math.round(seconds);
        if (whole < 120) {
            return seconds < 10 ? String.format(Locale.ROOT, "%.1f s", seconds) : whole + " s";
        }
        return whole < 3600
                ? whole / 60 + " min " + whole % 60 + " s"
                : whole / 3600 + " h " + whole / 60 % 60 + " min";
    }

    public static String decimal(double number) {
        return String.format(Locale.ROOT, "%.2f", number);
    }
}
