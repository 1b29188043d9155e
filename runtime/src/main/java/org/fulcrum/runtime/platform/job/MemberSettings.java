package org.fulcrum.runtime.platform.job;

import java.util.List;

/**
 * The settings of a process that stay with the deputy if only the process moves.
 *
 * @param limits soft and hard value of each resource limit; -1 means unlimited
 * @param realTimer the struct itimerval of ITIMER_REAL
 */
public record MemberSettings(
        int umask,
        long personality,
        int oomAdjustment,
        boolean dumpable,
        boolean reapsOrphans,
        List<Long> limits,
        byte[] realTimer,
        long boundingCapabilities,
        List<OfThread> threads) {
    /**
     * The settings of one thread.
     *
     * @param capabilities the sets of capget(2)
     */
    public record OfThread(int tid, String name, int parentDeathSignal, byte[] capabilities, boolean noNewPrivileges) {}
}
