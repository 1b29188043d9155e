package org.fulcrum.runtime.sim;

import java.util.random.RandomGenerator;

/** A distribution of random numbers. One number is drawn per job. */
sealed interface Distribution {
    /** Draws a number. */
    double next(RandomGenerator random);

    /** Always the same number. */
    record Fixed(double value) implements Distribution {
        @Override
        public double next(RandomGenerator random) {
            return value;
        }
    }

    /** Uniform distribution between two limits. */
    record Uniform(double min, double max) implements Distribution {
        @Override
        public double next(RandomGenerator random) {
            return min + (max - min) * random.nextDouble();
        }
    }

    /**
     * Exponential distribution. If job lengths follow it, the time that a job has run gives no information about its
     * remaining time.
     */
    record Exponential(double mean) implements Distribution {
        @Override
        public double next(RandomGenerator random) {
            return -mean * Math.log(1 - random.nextDouble());
        }
    }

    /**
     * Pareto distribution, limited to 1,000 times its minimum. If job lengths follow it, the longer a job has run, the
     * longer its expected remaining time.
     */
    record Pareto(double shape, double min) implements Distribution {
        static final double MAX_FACTOR = 1000;

        @Override
        public double next(RandomGenerator random) {
            return min * Math.min(MAX_FACTOR, Math.pow(1 - random.nextDouble(), -1 / shape));
        }
    }
}
