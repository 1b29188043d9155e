package org.fulcrum.runtime.platform;

import java.util.List;

/**
 * Settings of a whole process that apply where the process runs.
 *
 * @param protectionKeys allocated protection keys (pkeys(7)); bit n stands for key n
 * @param futureLocks flags with which mlockall(2) locks new mappings; 0 if it does not
 * @param processorTimers the timers of setitimer(2) that count processor time and are armed
 * @param hugePages whether the process may get transparent huge pages
 * @param matrixTiles whether the process has asked for permission to use the registers of AMX (arch_prctl(2))
 */
public record ProcessSettings(
        int protectionKeys,
        int futureLocks,
        List<ProcessorTimer> processorTimers,
        boolean hugePages,
        boolean matrixTiles) {
    /** The settings of a new process. */
    public static final ProcessSettings NONE = new ProcessSettings(0, 0, List.of(), true, false);

    /**
     * A timer of setitimer(2).
     *
     * @param which ITIMER_VIRTUAL or ITIMER_PROF
     * @param intervalMicros time between two signals, in microseconds; 0 for only one signal
     * @param remainingMicros time until the next signal, in microseconds
     */
    public record ProcessorTimer(int which, long intervalMicros, long remainingMicros) {}

    /** Copies the list. */
    public ProcessSettings {
        processorTimers = List.copyOf(processorTimers);
    }

    /** Returns a copy with other flags of mlockall(2). */
    public ProcessSettings withFutureLocks(int flags) {
        return new ProcessSettings(protectionKeys, flags, processorTimers, hugePages, matrixTiles);
    }
}
