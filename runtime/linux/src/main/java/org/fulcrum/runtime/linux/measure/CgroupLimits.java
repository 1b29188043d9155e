package org.fulcrum.runtime.linux.measure;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/**
 * Limits and usage of this node's control groups: v1, v2 or both mounted side by side. The tightest limit between the
 * node's own group and the root applies. Each call reads a few files.
 */
final class CgroupLimits {
    private final CgroupDirectories directories;
    private final Path pressureFallback;

    /** The innermost group that is no unit of systemd. The unit of a runtime lacks the programs that users start. */
    private final Optional<Path> nodeGroup;

    /** Memory limit and memory usage of a group, in bytes. */
    record Memory(long limitBytes, long usedBytes) {}

    CgroupLimits(Path proc) {
        this(
                CgroupDirectories.parse(
                        KernelFiles.read(proc.resolve("self/cgroup")),
                        KernelFiles.read(proc.resolve("self/mountinfo"))),
                proc.resolve("pressure"));
    }

    CgroupLimits(CgroupDirectories directories, Path pressureFallback) {
        this.directories = directories;
        this.pressureFallback = pressureFallback;
        nodeGroup = directories.unified().stream()
                .filter(group -> !group.toString().matches(".*\\.(service|scope|slice)"))
                .findFirst();
    }

    /** Returns the number of processors that the groups allow; empty if there is no limit. */
    OptionalDouble cpus() {
        double min = Double.MAX_VALUE;
        for (Path group : directories.unified()) {
            min = Math.min(
                    min,
                    KernelText.cpuMax(KernelFiles.read(group.resolve("cpu.max")))
                            .orElse(min));
        }
        for (Path group : directories.cpu()) {
            String quota = KernelFiles.read(group.resolve("cpu.cfs_quota_us"));
            String period = KernelFiles.read(group.resolve("cpu.cfs_period_us"));
            min = Math.min(min, KernelText.quotaCpus(quota, period).orElse(min));
        }
        return min == Double.MAX_VALUE ? OptionalDouble.empty() : OptionalDouble.of(min);
    }

    /** Returns the group with the least free memory among the groups with a limit below {@code hostBytes}. */
    Optional<Memory> memory(long hostBytes) {
        return Stream.concat(
                        directories.unified().stream()
                                .map(g -> memoryOf(g, "memory.max", "memory.current", "inactive_file", hostBytes)),
                        directories.memory().stream()
                                .map(g -> memoryOf(
                                        g,
                                        "memory.limit_in_bytes",
                                        "memory.usage_in_bytes",
                                        "total_inactive_file",
                                        hostBytes)))
                .filter(m -> m.limitBytes() > 0)
                .min(Comparator.comparingLong(m -> m.limitBytes() - m.usedBytes()));
    }

    /**
     * Reads limit and usage of a group. Inactive page cache counts as free, because the kernel frees it before programs
     * run out of memory.
     */
    private static Memory memoryOf(Path group, String limitFile, String usageFile, String cacheKey, long hostBytes) {
        OptionalLong limit = KernelText.number(KernelFiles.read(group.resolve(limitFile)));
        if (limit.orElse(hostBytes) >= hostBytes) {
            return new Memory(0, 0);
        }
        long usage =
                KernelText.number(KernelFiles.read(group.resolve(usageFile))).orElse(0);
        long cache = KernelText.field(KernelFiles.read(group.resolve("memory.stat")), cacheKey)
                .orElse(0);
        return new Memory(limit.getAsLong(), Math.max(0, usage - cache));
    }

    /**
     * Returns the time in which at least one task waited for memory, in microseconds. This is the total "some" in the
     * kernel's pressure stall information (PSI). Uses the node's own group if possible, else the whole machine.
     */
    OptionalLong memoryStallMicros() {
        return KernelText.someTotal(pressure("memory"));
    }

    /**
     * Returns the PSI average over 10 s of {@code cpu}, {@code memory} or {@code io}, in percent; -1 if unknown. Uses
     * the node's own group if possible, else the whole machine.
     */
    double pressurePercent(String resource) {
        return KernelText.someAvg10(pressure(resource)).orElse(-1);
    }

    private String pressure(String resource) {
        return nodeGroup
                .map(group -> KernelFiles.read(group.resolve(resource + ".pressure")))
                .filter(text -> !text.isEmpty())
                .orElseGet(() -> KernelFiles.read(pressureFallback.resolve(resource)));
    }
}
