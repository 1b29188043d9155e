package org.fulcrum.runtime.core.balance;

/** Determines how small an advantage is enough to move a process, as a level from 1 to 5. */
public enum Aggressiveness {
    /** Level 1: processes move only if a node is heavily overloaded. */
    RELUCTANT(1, 3.0, 0.25, 8.0, 60_000, 1),
    /** Level 2: processes move only for a large gain. */
    CAREFUL(2, 2.0, 0.15, 4.0, 20_000, 2),
    /** Level 3, the default. The tables in testing/bench/results/simulator.md were made with this level. */
    BALANCED(3, 1.2, 0.10, 2.0, 3_000, 4),
    /** Level 4: processes move for each gain that is larger than the measurement error. */
    EAGER(4, 1.1, 0.10, 1.0, 2_000, 6),
    /** Level 5: processes move for each gain, even if it is only a measurement error. For experiments. */
    RESTLESS(5, 1.0, 0.02, 1.0, 1_000, 8);

    final int level;
    final double hysteresis;
    final double margin;
    final double payback;
    final long residencyMillis;
    final int movesInFlight;

    Aggressiveness(
            int level, double hysteresis, double margin, double payback, long residencyMillis, int movesInFlight) {
        this.level = level;
        this.hysteresis = hysteresis;
        this.margin = margin;
        this.payback = payback;
        this.residencyMillis = residencyMillis;
        this.movesInFlight = movesInFlight;
    }

    /** Returns the number of this level in commands and in the policy, from 1 to 5. */
    public int level() {
        return level;
    }

    /**
     * Returns the level with a number.
     *
     * @throws IllegalArgumentException if the number is not from 1 to 5
     */
    public static Aggressiveness ofLevel(int level) {
        if (level < 1 || level > values().length) {
            throw new IllegalArgumentException("aggressiveness must be 1 to 5, not " + level);
        }
        return values()[level - 1];
    }
}
