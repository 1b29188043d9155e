package org.fulcrum.bench;

import java.math.BigDecimal;
import java.math.MathContext;

/**
 * Result of one measurement, alone or compared with a baseline.
 *
 * @param name what was measured
 * @param unit unit of value and baseline
 * @param value median of the measured values
 * @param baselineName name of the baseline; empty if there is none
 * @param baseline median of the baseline's values; 0 if there is none
 * @param goalSamples samples that the goal applies to: the ratios of values and baselines, or the values if there is no
 *     baseline
 * @param goal limit for the median of these samples
 */
record Measurement(
        String name, String unit, double value, String baselineName, double baseline, Samples goalSamples, Goal goal) {
    /**
     * Limit for a result.
     *
     * @param bound the limit
     * @param isMax true if the limit is a max, false if it is a min
     */
    record Goal(double bound, boolean isMax) {
        /** Returns a goal for results of at most {@code bound}. */
        static Goal atMost(double bound) {
            return new Goal(bound, true);
        }

        /** Returns a goal for results of at least {@code bound}. */
        static Goal atLeast(double bound) {
            return new Goal(bound, false);
        }

        /** Returns a goal that each result meets, for measurements without a limit. */
        static Goal none() {
            return new Goal(Double.POSITIVE_INFINITY, true);
        }

        boolean isNone() {
            return bound == Double.POSITIVE_INFINITY;
        }

        boolean isMetBy(double x) {
            return isMax ? x <= bound : x >= bound;
        }

        @Override
        public String toString() {
            return isNone()
                    ? ""
                    : (isMax ? "≤ " : "≥ ")
                            + BigDecimal.valueOf(bound)
                                    .round(new MathContext(4))
                                    .stripTrailingZeros()
                                    .toPlainString();
        }
    }

    /** Creates a measurement without a baseline. */
    static Measurement withoutBaseline(String name, String unit, Samples values, Goal goal) {
        return new Measurement(name, unit, values.median(), "", 0, values, goal);
    }

    /**
     * Creates a measurement with a baseline. Value and baseline number {@code i} were measured directly after each
     * other, so that disturbances affect both.
     */
    static Measurement withBaseline(
            String name, String unit, double[] values, String baselineName, double[] baselines, Goal goal) {
        double[] ratios = new double[values.length];
        for (int i = 0; i < ratios.length; i++) {
            ratios[i] = values[i] / baselines[i];
        }
        return new Measurement(
                name,
                unit,
                new Samples(values).median(),
                baselineName,
                new Samples(baselines).median(),
                new Samples(ratios),
                goal);
    }

    /** Returns true if this measurement has a baseline. */
    boolean hasBaseline() {
        return !baselineName.isEmpty();
    }

    /** Returns true if the goal is met. */
    boolean isGoalMet() {
        return goal.isMetBy(goalSamples.median());
    }
}
