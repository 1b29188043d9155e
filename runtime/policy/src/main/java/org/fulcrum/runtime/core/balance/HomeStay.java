package org.fulcrum.runtime.core.balance;

/**
 * Computes how long a process stays at home after a homecoming. A process that came home to fork will probably fork
 * again, so each homecoming doubles the time.
 */
public final class HomeStay {
    /** Reason why a process stays at home if its children use more processor time than the process itself. */
    public static final String CHILDREN_WORK = "its children do the work, and it would come home for the next child";

    private static final long FIRST_MILLIS = 5_000;
    private static final long MAX_MILLIS = 600_000;

    private HomeStay() {}

    /**
     * Returns why a process at home may not move automatically yet; an empty text if it may.
     *
     * @param residentMillis time since the process came home, in milliseconds
     */
    public static String reason(int homecomings, long residentMillis) {
        if (homecomings <= 0) {
            return "";
        }
        long stayMillis = Math.min(MAX_MILLIS, FIRST_MILLIS << Math.min(homecomings - 1, Integer.SIZE));
        return residentMillis < stayMillis
                ? "it needed its home node, and stays there for " + stayMillis / 1000 + " s"
                : "";
    }
}
