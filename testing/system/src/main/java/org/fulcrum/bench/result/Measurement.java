package org.fulcrum.bench.result;

import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.fulcrum.bench.chart.Digits;

/**
 * Result of one measurement, alone or compared with a baseline.
 *
 * @param name what was measured
 * @param unit unit of value and baseline
 * @param value median of the measured values
 * @param baselineName name of the baseline; empty if there is none
 * @param baseline median of the baseline's values; 0 if there is none
 * @param samples the ratios of values and baselines, or the values if there is no baseline
 */
public record Measurement(
        String name, String unit, double value, String baselineName, double baseline, Samples samples) {
    /** Creates a measurement without a baseline. */
    public static Measurement withoutBaseline(String name, String unit, Samples values) {
        return new Measurement(name, unit, values.median(), "", 0, values);
    }

    /**
     * Creates a measurement with a baseline. Value and baseline number {@code i} were measured directly after each
     * other, so that disturbances affect both.
     */
    public static Measurement withBaseline(
            String name, String unit, double[] values, String baselineName, double[] baselines) {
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
                new Samples(ratios));
    }

    /** Returns one figure of each run. */
    public static <T> double[] values(List<T> runs, ToDoubleFunction<T> figure) {
        return runs.stream().mapToDouble(figure).toArray();
    }

    /** Returns true if this measurement has a baseline. */
    boolean hasBaseline() {
        return !baselineName.isEmpty();
    }

    private Optional<Double> maxRatio() {
        return Optional.ofNullable(Goals.MAX_RATIOS.get(name));
    }

    /** Returns the goal as text; empty if there is none. */
    String wanted() {
        return maxRatio().map(max -> "≤ " + Digits.rounded(max, 4)).orElse("");
    }

    /** Returns false if there is a goal, and the median misses it. */
    public boolean isGoalMet() {
        return maxRatio().map(max -> samples.median() <= max).orElse(true);
    }
}
