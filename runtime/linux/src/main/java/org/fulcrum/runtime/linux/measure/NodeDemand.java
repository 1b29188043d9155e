package org.fulcrum.runtime.linux.measure;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.linux.proc.ProcStat;
import org.fulcrum.runtime.linux.proc.ThreadTimes;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/**
 * Measures how many processors this node's processes would use now if enough were available. The demand is the time in
 * which threads ran or waited for a processor. All threads visible in /proc are included, except the runtime's own. The
 * threads of a process are read only if its CPU time has changed. If there are many processes, each reading checks only
 * some of the idle ones.
 *
 * <p>A process that starts and ends between two readings is not seen. Its CPU time is still counted, because the kernel
 * adds it to the children's time of the parent, when the parent waits for the process. The sum of own time and
 * children's time over all processes therefore does not shrink when a process ends. Not thread-safe.
 */
final class NodeDemand {
    /** Max number of processes that are checked in one reading. */
    static final int MAX_PROCESSES = 4096;

    /**
     * Number of processes up to which each reading checks all of them, at about 25 µs per process. With N times as many
     * processes, an idle process is checked only in every N-th reading.
     */
    private static final int FULL_CHECK_PROCESSES = 256;

    /** Max number of readings after which an idle process is checked again. */
    private static final int MAX_TURNS = 4;

    private final Path proc;
    private final boolean kernelReportsWaits;
    private final RunnableThreads runnable;
    private final String self = Long.toString(ProcessHandle.current().pid());
    private Map<String, ProcessTicks> previous = Map.of();
    private long previousTicks;
    private int readings;
    private long readAtNanos;
    private Optional<RecentRate> rate = Optional.empty();

    private record ProcessTicks(long startTicks, long cpuTicks, long childTicks, boolean idle, ThreadTimes times) {}

    /** Totals of the reading in progress. */
    private static final class Sum {
        final Map<String, ProcessTicks> current = new HashMap<>();
        int checked;
        long ticks;
        ThreadTimes.Times times = ThreadTimes.Times.NONE;
    }

    NodeDemand(Path proc, RunnableThreads runnable) {
        this.proc = proc;
        this.kernelReportsWaits = ThreadTimes.kernelReportsWaits(proc);
        this.runnable = runnable;
    }

    /**
     * Returns the number of processors needed, averaged over about 3 s. The first reading returns the number of threads
     * that are runnable now.
     */
    double read(long nowNanos) {
        double neededNanos = kernelReportsWaits ? neededNanos() : runnable.count() * (double) (nowNanos - readAtNanos);
        readAtNanos = nowNanos;
        if (rate.isEmpty()) {
            rate = Optional.of(new RecentRate(nowNanos));
            return runnable.count();
        }
        return rate.get().add(nowNanos, neededNanos);
    }

    /** Returns the processor time needed since the previous reading, in nanoseconds. */
    private double neededNanos() {
        Sum sum = new Sum();
        readings++;
        int turns = Math.clamp(previous.size() / FULL_CHECK_PROCESSES, 1, MAX_TURNS);
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(proc, "[1-9]*")) {
            for (Path process : processes) {
                String pid = String.valueOf(process.getFileName());
                Optional<ProcessTicks> earlier = Optional.ofNullable(previous.get(pid));
                boolean skipped = earlier.isPresent()
                        && earlier.get().idle
                        && Math.floorMod(pid.hashCode() + readings, turns) != 0;
                if (skipped) {
                    sum.ticks += earlier.get().cpuTicks + earlier.get().childTicks;
                    sum.current.put(pid, earlier.get());
                } else if (++sum.checked <= MAX_PROCESSES) {
                    add(pid, earlier, process, sum);
                }
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            return 0;
        }
        long used = Math.max(0, sum.ticks - previousTicks) * ThreadTimes.TICK_NANOS;
        previous = sum.current;
        previousTicks = sum.ticks;
        return sum.times.demand(used);
    }

    private void add(String pid, Optional<ProcessTicks> earlier, Path directory, Sum sum) {
        Optional<ProcStat> parsed = ProcStat.parse(KernelFiles.read(directory.resolve("stat")));
        if (parsed.isEmpty()) {
            return;
        }
        ProcStat stat = parsed.get();
        sum.ticks += stat.childTicks();
        if (pid.equals(self)) {
            return;
        }
        sum.ticks += stat.cpuTicks();
        Optional<ProcessTicks> sameProcess = earlier.filter(process -> process.startTicks == stat.startTicks());
        ThreadTimes times = sameProcess.map(ProcessTicks::times).orElseGet(ThreadTimes::new);
        boolean ran = sameProcess.isEmpty() || sameProcess.get().cpuTicks != stat.cpuTicks();
        boolean idle = !ran && sameProcess.get().childTicks == stat.childTicks();
        if (ran) {
            sum.times = sum.times.plus(times.sinceLast(directory));
        }
        sum.current.put(pid, new ProcessTicks(stat.startTicks(), stat.cpuTicks(), stat.childTicks(), idle, times));
    }
}
