package org.fulcrum.bench.chart;

import java.math.BigDecimal;
import java.math.MathContext;

/** Writes numbers for charts and goals. */
public final class Digits {
    private Digits() {}

    /** Returns a number with at most this many digits, and without zeros at the end of its decimals. */
    public static String rounded(double value, int digits) {
        return BigDecimal.valueOf(value)
                .round(new MathContext(digits))
                .stripTrailingZeros()
                .toPlainString();
    }
}
