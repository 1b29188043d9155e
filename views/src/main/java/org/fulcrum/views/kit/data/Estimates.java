package org.fulcrum.views.kit.data;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** Formats estimates with no more digits than they have. */
public final class Estimates {
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

    private Estimates() {}

    /** Formats an expected duration, such as {@code 40 ms}, {@code 3 s} or {@code 12 min}. */
    public static String millis(double millis) {
        if (millis < 950) {
            return Math.max(1, withOneDigit(millis)) + " ms";
        }
        double seconds = millis / 1000;
        if (seconds < 55) {
            return withOneDigit(seconds) + " s";
        }
        return seconds < 5_400 ? Math.round(seconds / 60) + " min" : Math.round(seconds / 3_600) + " h";
    }

    private static long withOneDigit(double value) {
        long step = value < 10 ? 1 : value < 100 ? 10 : 100;
        return step * Math.round(value / step);
    }

    /** Formats an expected size, such as {@code 1.5 GiB} or {@code 96 MiB}. */
    public static String bytes(long bytes) {
        double value = (double) bytes;
        int unit = 0;
        for (; value >= 1000 && unit < UNITS.size() - 1; unit++) {
            value /= 1024;
        }
        return String.format(Locale.ROOT, value < 9.95 && unit > 0 ? "%.1f %s" : "%.0f %s", value, UNITS.get(unit));
    }

    /** Formats an expected time to the minute. Adds the day if that is not the day of {@code now}. */
    public static String time(Instant time, Instant now, ZoneId zone) {
        boolean isToday =
                time.atZone(zone).toLocalDate().equals(now.atZone(zone).toLocalDate());
        return DateTimeFormatter.ofPattern(isToday ? "HH:mm" : "MMM d, HH:mm", Locale.ENGLISH)
                .format(time.plusSeconds(30).atZone(zone));
    }
}
