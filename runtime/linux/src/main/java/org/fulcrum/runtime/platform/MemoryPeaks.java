package org.fulcrum.runtime.platform;

/**
 * The max memory of a process since its last execve(2), as in /proc/PID/status (proc_pid_status(5)). In contrast,
 * {@link ResourceUsage#maxResidentKilobytes} also covers the earlier programs of the process.
 *
 * @param virtualKilobytes max size of all mappings (VmPeak), in KiB
 * @param residentKilobytes max resident memory (VmHWM), in KiB
 */
public record MemoryPeaks(long virtualKilobytes, long residentKilobytes) {
    /** Unknown peaks. */
    public static final MemoryPeaks NONE = new MemoryPeaks(0, 0);

    /** Key of the line with {@link #virtualKilobytes} in /proc/PID/status. */
    public static final String VIRTUAL_KEY = "VmPeak:";

    /** Key of the line with {@link #residentKilobytes} in /proc/PID/status. */
    public static final String RESIDENT_KEY = "VmHWM:";

    /** Returns the higher value of each peak. */
    public MemoryPeaks max(MemoryPeaks other) {
        return new MemoryPeaks(
                Math.max(virtualKilobytes, other.virtualKilobytes),
                Math.max(residentKilobytes, other.residentKilobytes));
    }
}
