package org.fulcrum.runtime.linux.proc;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/**
 * Measures how long the threads of one process have run and have waited for a processor. The sum is their demand: the
 * time that they would have run without competition. Not thread-safe.
 */
public final class ThreadTimes {
    /** Length of a clock tick in /proc/PID/stat, in nanoseconds. */
    public static final long TICK_NANOS = 10_000_000;

    /**
     * Max rounding error of a time that is counted in ticks, in nanoseconds. A larger difference means that a thread
     * was missed.
     */
    private static final long ROUNDING_NANOS = 2 * TICK_NANOS;

    /**
     * Max ratio of demand to running time that is applied to missed threads. If the other threads have hardly run,
     * their own ratio is not reliable.
     */
    private static final double MAX_DEMAND_RATIO = 4;

    /**
     * Sum of the times of several threads.
     *
     * @param ranNanos time on a processor, in nanoseconds
     * @param waitedNanos time in which they could run but had no processor, in nanoseconds
     */
    public record Times(long ranNanos, long waitedNanos) {
        public static final Times NONE = new Times(0, 0);

        public Times plus(Times other) {
            return new Times(ranNanos + other.ranNanos, waitedNanos + other.waitedNanos);
        }

        /**
         * Returns the demand in nanoseconds. {@code usedNanos} is the processor time used by the whole process. Some
         * threads end before they are read. Their ratio of demand to running time is assumed to be that of the other
         * threads, but at most 4.
         */
        public double demand(long usedNanos) {
            double seen = (double) ranNanos + waitedNanos;
            double unseen = usedNanos - ranNanos <= ROUNDING_NANOS ? 0 : (double) usedNanos - ranNanos;
            double ratio = ranNanos <= 0 ? 1 : Math.min(MAX_DEMAND_RATIO, seen / ranNanos);
            return seen + unseen * ratio;
        }
    }

    private Map<String, Times> previous = Map.of();

    /**
     * Returns whether this kernel reports waiting times (CONFIG_SCHED_INFO). Checks this with the runtime's own
     * process, which has certainly run.
     */
    public static boolean kernelReportsWaits(Path proc) {
        return KernelText.schedstat(KernelFiles.read(proc.resolve("self/schedstat")))
                .filter(times -> times.ranNanos > 0)
                .isPresent();
    }

    /**
     * Returns the time added since the previous call. The first call returns the time since the start of the threads.
     * Returns 0 if the process has ended.
     */
    public Times sinceLast(Path process) {
        Map<String, Times> current = new HashMap<>();
        Times sum = Times.NONE;

        try (DirectoryStream<Path> directories = Files.newDirectoryStream(process.resolve("task"))) {
            for (Path thread : directories) {

                Optional<Times> times = KernelText.schedstat(KernelFiles.read(thread.resolve("schedstat")));
                if (times.isPresent()) {
                    String tid = String.valueOf(thread.getFileName());
                    current.put(tid, times.get());
                    sum = sum.plus(difference(previous.getOrDefault(tid, Times.NONE), times.get()));
                }
            }
        } catch (IOException | DirectoryIteratorException ended) {
            return sum;
        }
        previous = current;
        return sum;
    }

    /**
     * Returns the difference of two readings. If a new thread has got the same thread id, its time counts from its
     * start.
     */
    private static Times difference(Times before, Times now) {
        boolean other = now.ranNanos < before.ranNanos || now.waitedNanos < before.waitedNanos;
        return other ? now : new Times(now.ranNanos - before.ranNanos, now.waitedNanos - before.waitedNanos);
    }
}
