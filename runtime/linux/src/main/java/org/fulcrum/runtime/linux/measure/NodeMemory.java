package org.fulcrum.runtime.linux.measure;

import java.nio.file.Path;
import java.util.Optional;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/**
 * Memory of this node: the machine's memory, or the part that the tightest control group allows.
 *
 * @param totalBytes total memory, in bytes; 0 if unknown
 * @param freeBytes memory that programs can get without swapping, in bytes; 0 if unknown
 */
public record NodeMemory(long totalBytes, long freeBytes) {
    /** Returns the memory that programs can get now without swapping, in bytes; 0 if unknown. */
    public static long availableBytes() {
        return now().freeBytes();
    }

    /** Returns the memory of this node now. */
    public static NodeMemory now() {
        Path proc = Path.of("/proc");
        return read(proc, new CgroupLimits(proc));
    }

    /** Returns the memory within the control groups of a process. */
    public static NodeMemory of(CgroupDirectories groups) {
        Path proc = Path.of("/proc");
        return read(proc, new CgroupLimits(groups, proc.resolve("pressure")));
    }

    static NodeMemory read(Path proc, CgroupLimits limits) {
        String meminfo = KernelFiles.read(proc.resolve("meminfo"));
        long total = KernelText.sizeBytes(meminfo, "MemTotal:").orElse(0);
        long free = KernelText.sizeBytes(meminfo, "MemAvailable:").orElse(0);
        Optional<CgroupLimits.Memory> limited = limits.memory(total);
        return limited.map(m ->
                        new NodeMemory(m.limitBytes(), Math.min(free, Math.max(0, m.limitBytes() - m.usedBytes()))))
                .orElse(new NodeMemory(total, free));
    }
}
