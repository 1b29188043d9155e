package org.fulcrum.runtime.core.balance;

/**
 * A possible move.
 *
 * @param process the process to move
 * @param to the target
 * @param costHere marginal cost of the process on its current node
 * @param costThere marginal cost of the process on the target
 * @param paceHere pace on the current node, whose load is assumed to be lower than reported
 * @param paceThere pace on the target, whose load is assumed to be higher than reported
 * @param limits the wanted pause
 */
record MoveCandidate(
        ProcessView process,
        KnownNode to,
        double costHere,
        double costThere,
        double paceHere,
        double paceThere,
        MoveLimits limits) {
    /** Min factor by which the pace must improve. Smaller differences are ignored. */
    static final double MIN_IMPROVEMENT = 1.01;

    /**
     * Min assumed remaining work of a process, in seconds. A process that gets no CPU time has done no work, so without
     * this minimum a move would never seem useful.
     */
    private static final double MIN_REMAINING_SECONDS = 0.5;

    /**
     * Returns the time that the process saves on the target, in seconds, without the duration of the move. The process
     * is assumed to have as much work left as it has done so far, and does a part of it here during the copy.
     */
    double gainSeconds() {
        double duringCopy = paceHere * (Pace.FIXED_MOVE_SECONDS + copySeconds() - moveSeconds());
        double expected = Math.max(0, Math.max(MIN_REMAINING_SECONDS, process.workedSeconds()) - duringCopy);
        return expected / paceHere - expected / paceThere;
    }

    /**
     * Returns whether the process has done so much work that the move is short compared with its likely remaining work.
     */
    boolean isWorthTheTime(double payback) {
        return process.workedSeconds() > payback * moveSeconds();
    }

    /** Returns the time that the process loses through the move. */
    double moveSeconds() {
        return Pace.FIXED_MOVE_SECONDS + Pace.lostCopySeconds(copySeconds(), limits);
    }

    /** Returns the time in which the memory travels. */
    double copySeconds() {
        return Pace.copySeconds(process, limits.limited(to.bytesPerSecond()));
    }

    /** Returns whether the process goes home, and its system calls account for at least half of the gain. */
    boolean gainsMostlyByCalls() {
        return to.node().name().equals(process.home())
                && 2 * process.homeSecondsPerSecond() >= 1 / paceHere - 1 / paceThere;
    }

    double netSeconds() {
        return gainSeconds() - moveSeconds();
    }

    /** Returns whether the cost here exceeds the cost on the target by more than the factor {@code hysteresis}. */
    boolean isCheaper(double hysteresis) {
        return costHere > costThere * hysteresis;
    }
}
