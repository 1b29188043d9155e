package org.fulcrum.runtime.input;

import java.util.Locale;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads units of bytes. */
public final class Sizes {
    private static final Pattern UNIT = Pattern.compile("(?i)(?:b|([kmgt])(i?b|i)?)(?:/s)?");

    private Sizes() {}

    /**
     * Returns the bytes of a unit, which may end with {@code /s}; empty for other words. {@code GB} is a power of 1000.
     * {@code GiB} and {@code G} are powers of 1024, as for Slurm and systemd.
     */
    public static OptionalDouble bytesPer(String unit) {
        Matcher size = UNIT.matcher(unit);
        if (!size.matches()) {
            return OptionalDouble.empty();
        }
        int power = size.group(1) == null ? 0 : 1 + "KMGT".indexOf(size.group(1).toUpperCase(Locale.ROOT));
        return OptionalDouble.of(Math.pow("b".equalsIgnoreCase(size.group(2)) ? 1000 : 1024, power));
    }
}
