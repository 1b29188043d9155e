package org.fulcrum.runtime.api.balancing;

import java.util.Locale;

/**
 * The gains and costs that nodes add up. Metrics and stored totals contain the {@link #word}, which must not change.
 */
public enum Gain {
    RUN_TIME_SAVED("Run time saved", "estimated from measured speeds", true),
    RUN_TIME_LOST("Run time lost", "estimated from measured speeds", true),
    CRASH_RESTARTS("Jobs saved from crashes", "counted", false),
    TIME_LIMITS("Jobs saved from time limits", "counted", false),
    WAIT_SAVED("Waits shortened", "estimated from Slurm's forecast", true),
    PAUSES("Pauses", "measured", true);

    private final String title;
    private final String basis;
    private final boolean isTime;

    Gain(String title, String basis, boolean isTime) {
        this.title = title;
        this.basis = basis;
        this.isTime = isTime;
    }

    /** Returns the name in lower case. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the name for people. */
    public String title() {
        return title;
    }

    /** Returns whether the figure is measured or estimated, for people. */
    public String basis() {
        return basis;
    }

    /** Returns whether the amounts are seconds. Otherwise they are numbers of jobs. */
    public boolean isTime() {
        return isTime;
    }

    /** Returns an amount with its unit. */
    public String format(double amount) {
        if (!isTime || amount == 0) {
            return Math.round(amount) + (isTime ? " s" : "");
        }
        return amount < 120
                ? String.format(Locale.ROOT, "%.1f s", amount)
                : amount < 7_200
                        ? Math.round(amount / 60) + " min"
                        : String.format(Locale.ROOT, "%.1f h", amount / 3_600);
    }
}
