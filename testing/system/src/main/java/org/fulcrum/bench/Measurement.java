package org.fulcrum.bench;

import org.fulcrum.bench.chart.Goal;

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
