package org.fulcrum.bench.result;

import java.util.Arrays;
import java.util.Optional;

/** Measured values of one quantity, sorted. */
public record Samples(double... values) {
    private static final double TAIL_PROBABILITY = 0.025;

    public Samples {
        if (values.length == 0) {
            throw new IllegalArgumentException("no samples");
        }
        values = values.clone();
        Arrays.sort(values);
    }

    /** Returns the median. */
    public double median() {
        return quantile(0.5);
    }

    /** A range of values, with both of its ends. */
    record Interval(double low, double high) {}

    /** Returns the 95 % confidence interval of the median, by the sign test. Empty for fewer than six samples. */
    Optional<Interval> confidenceInterval() {
        int count = values.length;
        int rank = 0;
        double logProbability = -count * Math.log(2); // that exactly `rank` samples lie below the true median
        for (double tail = Math.exp(logProbability); tail <= TAIL_PROBABILITY; tail += Math.exp(logProbability)) {
            logProbability += Math.log((count - rank) / (rank + 1.0));
            rank++;
        }
        return rank == 0 ? Optional.empty() : Optional.of(new Interval(values[rank - 1], values[count - rank]));
    }

    /** Returns the lower quartile. */
    double lowerQuartile() {
        return quantile(0.25);
    }

    /** Returns the upper quartile. */
    double upperQuartile() {
        return quantile(0.75);
    }

    /**
     * Returns the value below which this share of the samples lies. Interpolates linearly between neighbouring samples.
     */
    private double quantile(double share) {
        double at = share * (values.length - 1);
        int below = (int) at;
        int above = Math.min(below + 1, values.length - 1);
        return values[below] + (values[above] - values[below]) * (at - below);
    }
}
