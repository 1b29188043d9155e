package org.fulcrum.runtime.guest.running;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.guest.pending.ThreadIds;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.state.UsageReader;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.MemoryPeaks;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.ProcessorClock;
import org.fulcrum.runtime.platform.ResourceUsage;

/**
 * Resource usage of a program on all nodes together. The kernel of each node counts from 0, so this class adds the
 * counts that arrived with the image. Thread-safe, unless the comment of a method states otherwise.
 */
public final class BodyUsage {
    private final Body body;
    private final int pid;
    private final ThreadIds threads;

    /** Total of {@link Body#missingUsage}. */
    private final ResourceUsage earlierUsage;

    private final MemoryPeaks earlierPeaks;
    private final Map<Integer, ResourceUsage> earlierThreadUsage = new ConcurrentHashMap<>();

    /** Usage that was last reported to each thread, by the thread's tid on the home node. */
    private final Map<Integer, ResourceUsage> lastReported = new ConcurrentHashMap<>();

    /**
     * Starts to count for a body that is complete and has not run yet.
     *
     * @param carried usage of the program before the move
     */
    BodyUsage(Body body, ThreadIds threads, ProcessUsage carried) {
        this.body = body;
        this.threads = threads;
        pid = body.localPid();
        earlierPeaks = carried.peaks();
        ProcessUsage missing = body.missingUsage();
        earlierUsage = missing.total();
        earlierThreadUsage.putAll(missing.threads());
        lastReported.putAll(carried.threads());
    }

    /** Forgets a thread that has ended. A new thread may get the same tid. */
    void threadEnded(int homeTid) {
        earlierThreadUsage.remove(homeTid);
        lastReported.remove(homeTid);
    }

    /**
     * Returns how far the program's CPU-time clock is ahead of the same clock in this node's kernel, in nanoseconds.
     */
    public long clockOffsetNanos() {
        return earlierUsage.clockNanos();
    }

    /**
     * Returns the time of a CPU-time clock of the process, in nanoseconds.
     *
     * @param room memory for a struct timespec
     */
    long processNanos(ProcessorClock clock, NativeMemory room) {
        return clock.nanosAfter(earlierUsage) + UsageReader.nanos(pid, clock, room);
    }

    /**
     * Returns the time of a CPU-time clock of a thread, in nanoseconds.
     *
     * @param homeTid tid of the thread on the home node
     */
    long threadNanos(ProcessorClock clock, int homeTid) {
        int hostTid = threads.hostTidOf(homeTid);
        return clock == ProcessorClock.EXACT
                ? clock.nanosAfter(earlierUsage(homeTid)) + UsageReader.threadNanos(pid, hostTid)
                : clock.nanosAfter(threadUsage(homeTid));
    }

    /** Returns the usage of the whole process. Must run on the tracer thread. */
    ResourceUsage processUsage() {
        return earlierUsage.plus(body.usage());
    }

    /**
     * Returns the usage of a thread. Its user time and system time never decrease from one call to the next.
     *
     * @param homeTid tid of the thread on the home node
     */
    ResourceUsage threadUsage(int homeTid) {
        return report(homeTid, UsageReader.thread(pid, threads.hostTidOf(homeTid)));
    }

    private ResourceUsage report(int homeTid, ResourceUsage local) {
        ResourceUsage sum = earlierUsage(homeTid).plus(local);
        return lastReported.merge(homeTid, sum.neverBelow(ResourceUsage.NONE), (last, now) -> sum.neverBelow(last));
    }

    /** Returns the memory peaks of all nodes, given those of this node. */
    MemoryPeaks peaks(MemoryPeaks local) {
        return earlierPeaks.max(local);
    }

    /** Returns the usage that travels with the program. The body must have been captured. */
    public ProcessUsage usageForMove() {
        Map<Integer, ResourceUsage> all = new HashMap<>();
        ProcessUsage local = body.usageOfThreads();
        local.threads().forEach((homeTid, used) -> all.put(homeTid, report(homeTid, used)));
        return new ProcessUsage(earlierUsage.plus(local.total()), all, peaks(UsageReader.peaks(pid)));
    }

    private ResourceUsage earlierUsage(int homeTid) {
        return earlierThreadUsage.getOrDefault(homeTid, ResourceUsage.NONE);
    }
}
