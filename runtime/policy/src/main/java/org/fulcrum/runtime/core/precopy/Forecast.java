package org.fulcrum.runtime.core.precopy;

/**
 * The expected course of a move.
 *
 * @param rounds number of rounds before the pause
 * @param copySeconds duration of these rounds
 * @param pauseBytes memory that is left for the pause
 * @param slowsDown whether the program must be slowed down
 */
public record Forecast(int rounds, double copySeconds, long pauseBytes, boolean slowsDown) {
    /** Plays the rounds of a move through. */
    public static Forecast of(MemoryUse use, double bytesPerSecond, double pauseSeconds) {
        RoundPlanner planner = new RoundPlanner(pauseSeconds);
        long rest = use.liveBytes();
        double seconds = 0;
        while (planner.beginRound(rest, bytesPerSecond, Double.POSITIVE_INFINITY)) {
            double roundSeconds = rest / bytesPerSecond + use.scanMillis() / 1000;
            seconds += roundSeconds;
            rest = use.changedBytes(roundSeconds * planner.runShare());
        }
        return new Forecast(planner.rounds(), seconds, rest + use.frozenBytes(), planner.runShare() < 1);
    }
}
