package org.fulcrum.runtime.platform;

/**
 * Measured values of a node. If limits such as those of a container apply to the node, the values respect them.
 *
 * @param cpuCount number of processors that the node may use, possibly a fraction
 * @param cpuMegahertz clock frequency of one processor, in MHz; 0 if unknown
 * @param speed speed of one processor, 1.0 for the reference core; 0 if unknown
 * @param load number of runnable threads, averaged over 1 minute
 * @param demand number of processors that the node's processes would use now if there were enough; mean over about 3 s,
 *     without the runtime's own threads
 * @param memoryTotalBytes memory that the node may use, in bytes
 * @param memoryAvailableBytes memory that is still available, in bytes
 * @param cpuPressurePercent part of the time in which some task waited for a processor, averaged over 10 s, in percent;
 *     negative if unknown. This is the value "some" in the kernel's pressure stall information (PSI)
 * @param memoryPressurePercent the same for memory
 * @param ioPressurePercent the same for I/O
 * @param memoryStall part of the time since the previous reading in which some task waited for memory (PSI value
 *     "some"), 0 to 1; negative if unknown
 */
public record NodeReading(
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
        double memoryStall) {
    /** Returns how much more work the node can do now: the number of idle processors times their speed. */
    public double idleCapacity() {
        return Math.max(0, cpuCount - demand) * (speed > 0 ? speed : 1);
    }

    /** Returns a copy with another demand. */
    public NodeReading withDemand(double other) {
        return new NodeReading(
                cpuCount,
                cpuMegahertz,
                speed,
                load,
                other,
                memoryTotalBytes,
                memoryAvailableBytes,
                cpuPressurePercent,
                memoryPressurePercent,
                ioPressurePercent,
                memoryStall);
    }

    /** Values of a member without capacity. */
    public static final NodeReading NONE = new NodeReading(0, 0, 0, 0, 0, 0, 0, -1, -1, -1, -1);
}
