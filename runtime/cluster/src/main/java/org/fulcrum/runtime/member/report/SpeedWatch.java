package org.fulcrum.runtime.member.report;

import org.fulcrum.runtime.linux.measure.CpuSpeedBenchmark;

/**
 * Calculates the current speed of this node's processors from short measurements. A short measurement can be too low
 * for a moment. Other programs may use the same core, or the processor may still run at a low frequency. It can also be
 * much too high, because the clocks of some virtual machines stop for a moment. So a long measurement must confirm
 * every large change. A lower speed must also be measured three times in a row. Not thread-safe.
 */
final class SpeedWatch {
    /** Number of rounds in a short measurement. */
    static final int SHORT_ROUNDS = 2;

    /**
     * Number of rounds in a long measurement. They take about 20 ms, which is enough time for the kernel to raise the
     * processor frequency.
     */
    static final int LONG_ROUNDS = 80;

    /** A measured speed counts as lower only if it is below this fraction of the known speed. */
    static final double TOLERANCE = 0.85;

    /** Number of lower results in a row that are needed to accept a lower speed. */
    static final int MIN_LOWER_RESULTS = 3;

    /**
     * Fraction of one processor's time that long measurements may use. Unused time is saved, up to
     * {@link #MAX_SAVED_NANOS} nanoseconds.
     */
    static final double LONG_TIME_SHARE = 0.0004;

    static final double MAX_SAVED_NANOS = 250_000_000;

    private static final double LONG_NANOS = LONG_ROUNDS * CpuSpeedBenchmark.REFERENCE_NANOS;

    /**
     * Runs several rounds of a fixed piece of work and measures the speed. Stops early after a round that reaches the
     * speed {@code enough}.
     */
    interface Work {
        CpuSpeedBenchmark.Rounds measure(int rounds, double enough);
    }

    private final Work work;
    private double maxSpeed;
    private double currentSpeed;
    private double bestLowerSpeed;
    private int lowerResults;
    private double savedNanos = MAX_SAVED_NANOS;

    SpeedWatch(Work work, double initialSpeed) {
        this.work = work;
        this.maxSpeed = initialSpeed;
        this.currentSpeed = initialSpeed;
    }

    /** Returns the current speed. */
    double currentSpeed() {
        return currentSpeed;
    }

    /** Returns whether the latest result was lower than the current speed, and needs a confirmation. */
    boolean isInDoubt() {
        return lowerResults > 0;
    }

    /** Returns the highest speed so far. */
    double maxSpeed() {
        return maxSpeed;
    }

    /**
     * Measures the speed and updates the current value.
     *
     * @param sinceNanos time since the last call, nanoseconds
     * @param overheated whether the kernel reports that a processor was slowed down because of heat. A lower speed is
     *     then accepted at once.
     */
    void update(long sinceNanos, boolean overheated) {
        savedNanos = Math.min(MAX_SAVED_NANOS, savedNanos + sinceNanos * LONG_TIME_SHARE);
        double enough = currentSpeed * TOLERANCE;
        double speed = work.measure(SHORT_ROUNDS, enough).speed();
        if (speed > currentSpeed / TOLERANCE) {
            if (savedNanos < LONG_NANOS) {
                return;
            }
            CpuSpeedBenchmark.Rounds longMeasurement = work.measure(LONG_ROUNDS, Double.MAX_VALUE);
            savedNanos -= longMeasurement.spentNanos();
            speed = longMeasurement.speed();
        } else if (speed < enough && !overheated) {
            if (savedNanos < LONG_NANOS) {
                return;
            }
            CpuSpeedBenchmark.Rounds longMeasurement = work.measure(LONG_ROUNDS, enough);
            savedNanos -= longMeasurement.spentNanos();
            speed = Math.max(speed, longMeasurement.speed());
        }
        accept(speed, overheated);
    }

    private void accept(double speed, boolean overheated) {
        if (speed >= currentSpeed * TOLERANCE) {
            currentSpeed = Math.max(currentSpeed, speed);
            maxSpeed = Math.max(maxSpeed, currentSpeed);
            lowerResults = 0;
            return;
        }
        bestLowerSpeed = lowerResults == 0 ? speed : Math.max(bestLowerSpeed, speed);
        lowerResults++;
        if (lowerResults >= MIN_LOWER_RESULTS || overheated) {
            currentSpeed = bestLowerSpeed;
            lowerResults = 0;
        }
    }
}
