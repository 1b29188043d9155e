package org.fulcrum.runtime.core.balance;

/**
 * The settings of the balance. An {@link Aggressiveness} level sets the five parameters from {@code hysteresis} to
 * {@code movesInFlight}. Each parameter can also be set separately ({@link PolicyText}).
 *
 * @param automation which decisions are carried out automatically
 * @param hysteresis min factor by which the marginal cost on the current node must exceed the marginal cost on the
 *     target
 * @param margin assumed error of reported loads, from 0 to 1. The current node counts as less loaded by this part, and
 *     the target as more loaded, so measurement errors up to this size cause no moves
 * @param payback min factor by which the gained time must exceed the duration of the move
 * @param residencyMillis min time that a process stays on a node after its arrival, in milliseconds
 * @param movesInFlight max number of simultaneous moves from one node
 * @param memoryThreshold part of the memory, from 0 to 1; if more is in use, the node moves processes away
 * @param memoryStall part of the time stalled for memory (PSI), from 0 to 1; if the node stalls longer, it moves
 *     processes away
 * @param room max part of a target's memory that may be in use after a process has arrived, from 0 to 1; not above
 *     {@code memoryThreshold}
 * @param freshMillis max age of reports that are used for decisions, in milliseconds
 * @param jobMoves the jobs that may get a new home automatically
 * @param limits the wanted pause and the bandwidth of moves
 */
public record Parameters(
        Automation automation,
        double hysteresis,
        double margin,
        double payback,
        long residencyMillis,
        int movesInFlight,
        double memoryThreshold,
        double memoryStall,
        double room,
        long freshMillis,
        JobAutomation jobMoves,
        MoveLimits limits) {
    /** Default settings. */
    public static final Parameters DEFAULT = of(Automation.FULL, Aggressiveness.BALANCED);

    /**
     * Checks that each parameter is within its limits.
     *
     * @throws IllegalArgumentException if a parameter is outside its limits
     */
    public Parameters {
        checkRange("hysteresis", hysteresis, 1, 100);
        checkRange("margin", margin, 0, 0.9);
        checkRange("payback", payback, 0, 1000);
        checkRange("residencyMillis", (double) residencyMillis, 0, 86_400_000);
        checkRange("movesInFlight", movesInFlight, 1, 1000);
        checkRange("memoryThreshold", memoryThreshold, 0.1, 1);
        checkRange("memoryStall", memoryStall, 0.001, 1);
        checkRange("room", room, 0.1, memoryThreshold);
        checkRange("freshMillis", (double) freshMillis, 100, 600_000);
    }

    /** Returns the parameters of an aggressiveness level. */
    public static Parameters of(Automation automation, Aggressiveness level) {
        return new Parameters(
                automation,
                level.hysteresis,
                level.margin,
                level.payback,
                level.residencyMillis,
                level.movesInFlight,
                0.9,
                0.1,
                0.85,
                10_000,
                JobAutomation.BEST,
                MoveLimits.DEFAULT);
    }

    Parameters with(JobAutomation level, MoveLimits newLimits) {
        return new Parameters(
                automation,
                hysteresis,
                margin,
                payback,
                residencyMillis,
                movesInFlight,
                memoryThreshold,
                memoryStall,
                room,
                freshMillis,
                level,
                newLimits);
    }

    /** Returns the parameters for a node that copies all memory in the pause. */
    public Parameters withoutRounds() {
        return with(jobMoves, new MoveLimits(MoveLimits.MAX_PAUSE_MILLIS, limits.megabytesPerSecond()));
    }

    private static void checkRange(String name, double value, double min, double max) {
        if (!(value >= min && value <= max)) {
            throw new IllegalArgumentException(name + " is " + value + "; it must lie between " + min + " and " + max);
        }
    }
}
