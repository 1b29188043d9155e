package org.fulcrum.runtime.job.family;

import java.util.List;
import org.fulcrum.runtime.platform.Numbered;

/**
 * The settings of a process that stay with the deputy if only the process moves.
 *
 * @param limits soft and hard value of each resource limit; -1 means unlimited
 * @param realTimer the struct itimerval of ITIMER_REAL
 * @param numa one element if the old home has several NUMA nodes
 */
public record MemberSettings(
        @Numbered(1) int umask,
        @Numbered(2) long personality,
        @Numbered(3) int oomAdjustment,
        @Numbered(4) boolean dumpable,
        @Numbered(5) boolean reapsOrphans,
        @Numbered(6) List<Long> limits,
        @Numbered(7) byte[] realTimer,
        @Numbered(8) long boundingCapabilities,
        @Numbered(9) List<OfThread> threads,
        @Numbered(value = 10, optional = true) List<NumaLayout> numa) {
    /**
     * The settings of one thread.
     *
     * @param capabilities the sets of capget(2)
     */
    public record OfThread(
            @Numbered(1) int tid,
            @Numbered(2) String name,
            @Numbered(3) int parentDeathSignal,
            @Numbered(4) byte[] capabilities,
            @Numbered(5) boolean noNewPrivileges) {}
}
