package org.fulcrum.runtime.linux.measure;

import java.nio.file.Path;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.DoubleSupplier;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.platform.NodeProbe;
import org.fulcrum.runtime.platform.NodeReading;
import oshi.SystemInfo;
import oshi.hardware.CentralProcessor;

/**
 * Measures this node within its control groups and PID namespace. Hardware properties are read once at the start, with
 * OSHI. Changing values are read from the kernel's files. Not thread-safe.
 */
public final class CgroupNodeProbe implements NodeProbe {
    private final Path proc;
    private final CgroupLimits limits;
    private final RunnableThreads runnable;
    private final NodeDemand demand;
    private final DoubleSupplier speed;
    private final double machineCpus;
    private final double cpuMegahertz;
    private OptionalLong stallMicros = OptionalLong.empty();
    private long stallAtNanos;

    /**
     * Reads the constant properties of the machine. Takes about 100 ms.
     *
     * @param speed returns the speed of one processor of this machine, or 0 if unknown; called at each reading
     */
    public CgroupNodeProbe(DoubleSupplier speed) {
        this.speed = speed;
        this.proc = Path.of("/proc");
        this.limits = new CgroupLimits(proc);
        this.runnable = new RunnableThreads(proc);
        this.demand = new NodeDemand(proc, runnable);
        CentralProcessor cpu = new SystemInfo().getHardware().getProcessor();
        this.machineCpus = allowedCpus(proc, cpu.getLogicalProcessorCount());
        long vendorHertz = cpu.getProcessorIdentifier().getVendorFreq();
        this.cpuMegahertz = Math.max(vendorHertz, Math.max(0, cpu.getMaxFreq())) / 1e6;
    }

    @Override
    public NodeReading read() {
        NodeMemory memory = NodeMemory.read(proc, limits);
        OptionalDouble quota = limits.cpus();
        long now = System.nanoTime();
        return new NodeReading(
                quota.isPresent() ? Math.min(machineCpus, quota.getAsDouble()) : machineCpus,
                cpuMegahertz,
                speed.getAsDouble(),
                runnable.average(now / 1_000_000),
                demand.read(now),
                memory.totalBytes(),
                memory.freeBytes(),
                limits.pressurePercent("cpu"),
                limits.pressurePercent("memory"),
                limits.pressurePercent("io"),
                memoryStall(now));
    }

    /**
     * Returns the share of time in which tasks waited for memory since the previous reading, from 0 to 1; -1 if
     * unknown. Uses the counter in the kernel's pressure stall information (PSI). The kernel's average over 10 s would
     * show a lack of memory too late.
     */
    private double memoryStall(long nowNanos) {
        OptionalLong before = stallMicros;
        long sinceNanos = nowNanos - stallAtNanos;
        stallMicros = limits.memoryStallMicros();
        stallAtNanos = nowNanos;
        if (stallMicros.isEmpty() || before.isEmpty() || sinceNanos <= 0) {
            return -1;
        }
        return Math.clamp((stallMicros.getAsLong() - before.getAsLong()) * 1e3 / sinceNanos, 0, 1);
    }

    /** Returns the number of processors that the scheduler lets this process use (sched_setaffinity(2), cpusets). */
    private static double allowedCpus(Path proc, int fallback) {
        String allowed = KernelFiles.read(proc.resolve("self/status"))
                .lines()
                .filter(line -> line.startsWith("Cpus_allowed_list:"))
                .map(line -> line.substring("Cpus_allowed_list:".length()))
                .findFirst()
                .orElse("");
        return KernelText.listLength(allowed).orElse(fallback);
    }
}
