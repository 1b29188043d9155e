package org.fulcrum.bench.chart;

/**
 * Limit for a result.
 *
 * @param bound the limit
 * @param isMax true if the limit is a max, false if it is a min
 */
public record Goal(double bound, boolean isMax) {
    private static final String AT_MOST = "≤ ";

    /** Returns a goal for results of at most {@code bound}. */
    public static Goal atMost(double bound) {
        return new Goal(bound, true);
    }

    /** Returns a goal for results of at least {@code bound}. */
    public static Goal atLeast(double bound) {
        return new Goal(bound, false);
    }

    /** Returns a goal that each result meets, for measurements without a limit. */
    public static Goal none() {
        return new Goal(Double.POSITIVE_INFINITY, true);
    }

    /** Returns whether there is no limit. */
    public boolean isNone() {
        return bound == Double.POSITIVE_INFINITY;
    }

    /** Returns whether a result is within the limit. */
    public boolean isMetBy(double x) {
        return isMax ? x <= bound : x >= bound;
    }

    @Override
    public String toString() {
        return isNone() ? "" : (isMax ? AT_MOST : "≥ ") + Digits.rounded(bound, 4);
    }
}
