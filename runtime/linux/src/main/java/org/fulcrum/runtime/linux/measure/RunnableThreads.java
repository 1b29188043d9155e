package org.fulcrum.runtime.linux.measure;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.runtime.linux.proc.ProcStat;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/**
 * Load of this node: the number of runnable threads, averaged over 1 minute like the kernel's load average. On a whole
 * machine the value comes from {@code /proc/loadavg}. In a PID namespace that file still describes the whole machine.
 * So the threads visible in /proc are counted there, except those of the runtime. Not thread-safe.
 */
final class RunnableThreads {
    /** The initial PID namespace. Its inode number is PROC_PID_INIT_INO (include/linux/proc_ns.h). */
    private static final String INITIAL_NAMESPACE = "pid:[4026531836]";

    private static final double AVERAGING_MILLIS = 60_000;
    /** Max number of threads counted per reading. */
    private static final int MAX_THREADS = 4096;

    /** Min time between two readings, per thread that was read. So a node with many threads is read less often. */
    private static final long PAUSE_MILLIS_PER_THREAD = 2;

    /** The kernel also takes its samples every 5 s. */
    private static final long MIN_PAUSE_MILLIS = 5_000;

    private final Path proc;
    private final boolean wholeMachine;
    private final long self = ProcessHandle.current().pid();
    private double average;
    private long seenThreads;
    private long readAtMillis = Long.MIN_VALUE;

    RunnableThreads(Path proc) {
        this.proc = proc;
        this.wholeMachine = namespaceOf(proc).equals(INITIAL_NAMESPACE);
    }

    double average(long nowMillis) {
        if (wholeMachine) {
            return machineAverage();
        }
        if (readAtMillis != Long.MIN_VALUE
                && nowMillis - readAtMillis < Math.max(MIN_PAUSE_MILLIS, seenThreads * PAUSE_MILLIS_PER_THREAD)) {
            return average;
        }
        int running = count();
        if (readAtMillis == Long.MIN_VALUE) {
            average = running;
        } else {
            double weight = Math.exp(-(nowMillis - readAtMillis) / AVERAGING_MILLIS);
            average = average * weight + running * (1 - weight);
        }
        readAtMillis = nowMillis;
        return average;
    }

    private double machineAverage() {
        String word = KernelFiles.read(proc.resolve("loadavg")).split(" ", 2)[0];
        return word.matches("[0-9]{1,6}\\.[0-9]+") ? Double.parseDouble(word) : 0;
    }

    int count() {
        int[] seenAndRunning = new int[2];
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(proc, "[1-9]*")) {
            for (Path process : processes) {
                if (seenAndRunning[0] < MAX_THREADS && !process.endsWith(Long.toString(self))) {
                    countThreads(process, seenAndRunning);
                }
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            return seenAndRunning[1];
        }
        seenThreads = seenAndRunning[0];
        return seenAndRunning[1];
    }

    private static void countThreads(Path process, int[] seenAndRunning) {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
            for (Path thread : threads) {
                seenAndRunning[0]++;
                boolean runs = ProcStat.parse(KernelFiles.read(thread.resolve("stat")))
                        .filter(ProcStat::isRunnable)
                        .isPresent();
                seenAndRunning[1] += runs ? 1 : 0;
            }
        } catch (IOException | DirectoryIteratorException ended) {
            // The process ended during the reading, so none of its threads is runnable.
        }
    }

    private static String namespaceOf(Path proc) {
        try {
            return Files.readSymbolicLink(proc.resolve("self/ns/pid")).toString();
        } catch (IOException unreadable) {
            return INITIAL_NAMESPACE;
        }
    }
}
