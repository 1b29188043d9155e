package org.fulcrum.runtime.linux.measure;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.linux.proc.CommandLine;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.proc.ProcStat;
import org.fulcrum.runtime.linux.proc.ThreadTimes;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.platform.ProcessProbe;
import org.fulcrum.runtime.platform.ProcessReading;

/**
 * Measures processes from {@code /proc/PID/{stat,cmdline}} and {@code /proc/PID/task/TID/schedstat}. It reads
 * {@code stat} of each process, and the other files only if the process has been active. While anything is swapped out,
 * it also reads {@code status} of each process. Not thread-safe.
 */
public final class ProcProcessProbe implements ProcessProbe {
    private static final double TICKS_PER_SECOND = 100;
    private static final long MILLIS_PER_TICK = 10;

    private final Path proc;
    private final boolean kernelReportsWaits;
    private Map<Integer, ProcessHistory> histories = Map.of();

    /** State of a process between two readings: its values at the previous reading, and the counters of its demand. */
    private static final class ProcessHistory {
        final long startTicks;
        final ThreadTimes times = new ThreadTimes();
        final RecentRate rate;
        long cpuTicks;
        long readNanos;
        String statLine = "";
        int owner;
        String command = "";

        ProcessHistory(long startTicks, long bornNanos) {
            this.startTicks = startTicks;
            this.rate = new RecentRate(bornNanos);
            this.readNanos = bornNanos;
        }
    }

    /** Creates a probe that reads /proc. */
    public ProcProcessProbe() {
        this(Path.of("/proc"));
    }

    ProcProcessProbe(Path proc) {
        this.proc = proc;
        this.kernelReportsWaits = ThreadTimes.kernelReportsWaits(proc);
    }

    @Override
    public Map<Integer, ProcessReading> read(Set<Integer> pids) {
        Map<Integer, ProcessReading> readings = new HashMap<>();
        Map<Integer, ProcessHistory> current = new HashMap<>();
        long uptimeMillis = KernelText.uptimeMillis(KernelFiles.read(proc.resolve("uptime")));
        boolean swapped = isAnythingSwappedOut();
        for (int pid : pids) {
            Path directory = proc.resolve(Integer.toString(pid));
            String line = KernelFiles.read(directory.resolve("stat"));
            Optional<ProcStat> stat = ProcStat.parse(line);
            long swappedBytes = swapped ? swappedBytes(directory) : 0;
            stat.ifPresent(
                    s -> readings.put(pid, reading(pid, directory, line, s, swappedBytes, uptimeMillis, current)));
        }
        histories = current;
        return readings;
    }

    @Override
    public Optional<ProcessReading> readNew(int pid) {
        Path directory = proc.resolve(Integer.toString(pid));
        return ProcStat.parse(KernelFiles.read(directory.resolve("stat")))
                .map(stat -> new ProcessReading(
                        owner(directory),
                        CommandLine.of(directory),
                        stat.threads(),
                        0,
                        0,
                        0,
                        stat.residentPages() * PAGE_BYTES,
                        0));
    }

    private boolean isAnythingSwappedOut() {
        String meminfo = KernelFiles.read(proc.resolve("meminfo"));
        return !KernelText.sizeBytes(meminfo, "SwapTotal:").equals(KernelText.sizeBytes(meminfo, "SwapFree:"));
    }

    private static long swappedBytes(Path directory) {
        return KernelText.sizeBytes(KernelFiles.read(directory.resolve("status")), "VmSwap:")
                .orElse(0);
    }

    private ProcessReading reading(
            int pid,
            Path directory,
            String statLine,
            ProcStat stat,
            long swappedBytes,
            long uptimeMillis,
            Map<Integer, ProcessHistory> current) {
        long now = System.nanoTime();
        long aliveMillis = Math.max(0, uptimeMillis - stat.startTicks() * MILLIS_PER_TICK);
        ProcessHistory stored = histories.get(pid);
        boolean same = stored != null && stored.startTicks == stat.startTicks();
        ProcessHistory history = stored != null && same
                ? stored
                : new ProcessHistory(stat.startTicks(), now - Math.max(MILLIS_PER_TICK, aliveMillis) * 1_000_000);
        current.put(pid, history);
        long usedTicks = Math.max(0, stat.cpuTicks() - history.cpuTicks);
        double seconds = (now - history.readNanos) / 1e9;
        double percent = same && seconds > 0 ? usedTicks / TICKS_PER_SECOND / seconds * 100 : 0;
        // The line contains the name, the times, the page faults and the memory of the process.
        boolean isActive = stat.isRunnable() || !statLine.equals(history.statLine);
        if (isActive) {
            history.statLine = statLine;
            history.owner = owner(directory);
            history.command = CommandLine.of(directory);
        }
        double demand = history.rate.add(
                now, isActive ? demandNanos(history, directory, usedTicks * ThreadTimes.TICK_NANOS) : 0);
        history.cpuTicks = stat.cpuTicks();
        history.readNanos = now;
        return new ProcessReading(
                history.owner,
                history.command,
                stat.threads(),
                percent,
                demand,
                stat.cpuTicks() / TICKS_PER_SECOND,
                stat.residentPages() * PAGE_BYTES + swappedBytes,
                aliveMillis);
    }

    /**
     * Returns the processor time that the process used or waited for, in nanoseconds. If the kernel does not report
     * waiting times, this is only the time used.
     */
    private double demandNanos(ProcessHistory history, Path directory, long usedNanos) {
        return kernelReportsWaits ? history.times.sinceLast(directory).demand(usedNanos) : usedNanos;
    }

    private static int owner(Path directory) {
        try {
            return (Integer) Files.getAttribute(directory, "unix:uid");
        } catch (IOException ended) {
            return -1;
        }
    }
}
