package org.fulcrum.runtime.move.rules;

/**
 * Estimates how long a program is frozen during a move, from the size of its memory. The estimate is a fixed time plus
 * a time per byte. Both are fitted to the earlier moves of this node by least squares, where older moves count less.
 * The initial assumptions always keep a small weight, so that moves of one size alone do not distort the fit.
 * Thread-safe.
 */
public final class PauseEstimate {
    /**
     * Assumed fixed time of the first move, in milliseconds. The first move is slow, because its code is not compiled
     * yet and its connections are new.
     */
    static final double INITIAL_FIXED_MILLIS = 100;

    /** Assumed transfer speed until moves have been measured, in bytes per second. */
    static final double INITIAL_BYTES_PER_SECOND = 500e6;

    private static final double DECAY = 0.7;
    private static final double MIN_INITIAL_WEIGHT = 0.02;
    private static final double REFERENCE_MEGABYTES = 1_000;

    private double initialWeight = 1;
    private double weight;
    private double megabytesSum;
    private double millisSum;
    private double squaresSum;
    private double productsSum;

    /** Adds a completed move to the estimate. */
    public synchronized void addMove(long bytes, double frozenMillis) {
        double megabytes = bytes / 1e6;
        initialWeight = Math.max(MIN_INITIAL_WEIGHT, initialWeight * DECAY);
        weight = weight * DECAY + 1;
        megabytesSum = megabytesSum * DECAY + megabytes;
        millisSum = millisSum * DECAY + frozenMillis;
        squaresSum = squaresSum * DECAY + megabytes * megabytes;
        productsSum = productsSum * DECAY + megabytes * frozenMillis;
    }

    /** Returns the expected pause of a program with this much memory, in milliseconds. */
    public synchronized double millis(long bytes) {
        double farMillis = INITIAL_FIXED_MILLIS + REFERENCE_MEGABYTES * 1e6 / INITIAL_BYTES_PER_SECOND * 1e3;
        double n = weight + 2 * initialWeight;
        double sumX = megabytesSum + initialWeight * REFERENCE_MEGABYTES;
        double sumY = millisSum + initialWeight * (INITIAL_FIXED_MILLIS + farMillis);
        double sumXx = squaresSum + initialWeight * REFERENCE_MEGABYTES * REFERENCE_MEGABYTES;
        double sumXy = productsSum + initialWeight * REFERENCE_MEGABYTES * farMillis;
        double perMegabyte = Math.max(0, (n * sumXy - sumX * sumY) / (n * sumXx - sumX * sumX));
        double fixed = Math.max(0, (sumY - perMegabyte * sumX) / n);
        return fixed + perMegabyte * bytes / 1e6;
    }
}
