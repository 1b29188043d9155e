package org.fulcrum.runtime.api;

import java.util.Optional;

/**
 * One member of the cluster, as its latest report describes it.
 *
 * @param name name of the node, unique in the cluster
 * @param address address at which the node accepts streams from other nodes, {@code host:port}
 * @param self whether the snapshot was taken on this node
 * @param observer whether the member is an observer, such as a console: a member that runs no processes
 * @param cpuCount number of processors that the node may use (cgroup limits applied), possibly a fraction
 * @param cpuMegahertz clock frequency of one processor, MHz; 0 when unknown
 * @param speed speed of one processor, 1.0 for the reference core; 0 when unknown
 * @param load number of runnable threads of the node's processes, average over one minute
 * @param demand number of processors that the node's processes would use now if there were enough, mean over about 3 s
 * @param memoryTotalBytes memory that the node may use (cgroup limits applied), bytes
 * @param memoryAvailableBytes memory that is still available to programs, bytes
 * @param cpuPressurePercent share of the last 10 s in which a task waited for a processor (PSI "some"), percent;
 *     negative when the kernel has no PSI
 * @param memoryPressurePercent share of the last 10 s in which a task waited for memory (PSI "some"), percent; negative
 *     when the kernel has no PSI
 * @param ioPressurePercent share of the last 10 s in which a task waited for I/O (PSI "some"), percent; negative when
 *     the kernel has no PSI
 * @param memoryStall part of the last second in which a task waited for memory, 0 to 1; negative when unknown
 * @param guests number of bodies that the node hosts for other nodes
 * @param omittedProcesses number of managed processes that are not shown because the node's report had no room for them
 * @param cpu features of the node's processors
 * @param availability whether the node accepts processes
 * @param site name of the site that the node belongs to
 * @param automation level of automation that the node applies, from the policy or from its own configuration: see
 *     {@link PolicySnapshot#automation}. Empty for an observer, and for a node that does not report its level
 * @param release release of the member. Empty for other consoles, and in snapshots of the history
 * @param ageMillis age of this information, milliseconds
 */
public record NodeSnapshot(
        String name,
        String address,
        boolean self,
        boolean observer,
        double cpuCount,
        double cpuMegahertz,
        double speed,
        double load,
        double demand,
        long memoryTotalBytes,
        long memoryAvailableBytes,
        double cpuPressurePercent,
        double memoryPressurePercent,
        double ioPressurePercent,
        double memoryStall,
        int guests,
        int omittedProcesses,
        CpuSnapshot cpu,
        NodeAvailability availability,
        String site,
        String automation,
        Optional<NodeRelease> release,
        long ageMillis) {

    /** Returns the fraction of the memory that is in use, 0 to 1; 0 when the total is unknown. */
    public double memoryUsedFraction() {
        return memoryTotalBytes <= 0 ? 0 : 1 - (double) memoryAvailableBytes / memoryTotalBytes;
    }

    /** Returns the number of processors that are wanted now, per processor of the node. */
    public double demandPerCpu() {
        return cpuCount <= 0 ? demand : demand / cpuCount;
    }
}
