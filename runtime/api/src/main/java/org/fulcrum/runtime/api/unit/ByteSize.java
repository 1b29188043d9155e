package org.fulcrum.runtime.api.unit;

import java.math.BigDecimal;
import java.util.List;

/** Formats sizes. Commands, logs, findings and the console all use the binary units of this class, as Slurm does. */
public final class ByteSize {
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB");

    private ByteSize() {}

    /** Returns a size with at most three digits, such as {@code 1.50 MiB}. */
    public static String of(long bytes) {
        int unit = unitOf(bytes);
        return (unit == 0 ? Long.toString(bytes) : digits(bytes, unit)) + " " + UNITS.get(unit);
    }

    /** Returns a part and its total in the unit of the total, such as {@code 5.10 of 15.6 GiB}. */
    public static String partOf(long part, long total) {
        return digits(part, unitOf(total)) + " of " + of(total);
    }

    private static int unitOf(long bytes) {
        int unit = 0;
        for (double value = Math.abs((double) bytes); value >= 999.5 && unit < UNITS.size() - 1; value /= 1024) {
            unit++;
        }
        return unit;
    }

    /** Tables call this for each visible cell, where {@link String#format} would be too slow. */
    private static String digits(long bytes, int unit) {
        double value = (double) bytes / (1L << 10 * unit);
        int decimals = Math.abs(value) < 9.995 ? 2 : Math.abs(value) < 99.95 ? 1 : 0;
        return BigDecimal.valueOf(Math.round(value * Math.pow(10, decimals)), decimals)
                .toPlainString();
    }
}
