package org.fulcrum.bench;

import java.util.Arrays;

/** Measured values of one quantity, sorted. */
record Samples(double... values) {
    Samples {
        if (values.length == 0) {
            throw new IllegalArgumentException("no samples");
        }
        values = values.clone();
        Arrays.sort(values);
    }

    /** Returns the median. */
    double median() {
        return quantile(0.5);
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
