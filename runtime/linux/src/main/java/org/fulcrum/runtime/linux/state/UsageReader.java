package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.Rlimit.RUSAGE_SELF;
import static org.fulcrum.runtime.abi.Rlimit.RUSAGE_THREAD;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ThreadTimes;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.ThreadBatches;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.MemoryPeaks;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.ProcessorClock;
import org.fulcrum.runtime.platform.ResourceUsage;

/** Reads the resource usage of processes and threads on this node. */
public final class UsageReader {
    private static final int CLOCK_SHIFT = 3;
    private static final int CLOCK_THREAD = 3;
    private static final int TIMESPEC_BYTES = 16;

    /** Size of the answer of {@link #threadSteps}. */
    static final int ANSWER_BYTES = TIMESPEC_BYTES + ResourceUsage.RUSAGE_BYTES;

    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long TICK_MICROS = 1_000_000 / ProcFs.TICKS_PER_SECOND;

    /**
     * Index of the minor page faults in {@link ResourceUsage#counts}. The constants below are indexes in the same list.
     */
    private static final int MINOR_FAULTS = 3;

    private static final int MAJOR_FAULTS = 4;
    private static final int WAITS = 11;
    private static final int PREEMPTIONS = 12;

    /**
     * Index of the minor page faults in /proc/PID/task/TID/stat, after the command name (proc_pid_stat(5)). The
     * constants below are indexes in the same line.
     */
    private static final int STAT_MINOR_FAULTS = 7;

    private static final int STAT_MAJOR_FAULTS = 9;
    private static final int STAT_USER = 11;
    private static final int STAT_SYSTEM = 12;

    private UsageReader() {}

    /**
     * Returns the usage of a process whose threads are all stopped. The process must have a scratch region, which is
     * memory that the runtime maps for injected calls. Must run on the tracer thread of the process.
     */
    public static ProcessUsage of(TracedProcess process) {
        return of(process, process.threads());
    }

    /** Like {@link #of}, but asks only the first thread. The others have run for a few microseconds. */
    public static ProcessUsage ofNewBody(TracedProcess process) {
        return of(process, List.of(process.leader()));
    }

    private static ProcessUsage of(TracedProcess process, List<Integer> tids) {
        Map<Integer, ResourceUsage> threads = new HashMap<>();
        ThreadBatches.run(process, tids.stream().map(UsageReader::question).toList())
                .forEach((tid, answer) -> threads.put(tid, readAnswer(answer)));
        return new ProcessUsage(total(process, process.leader()), threads);
    }

    /**
     * Returns the total usage of all threads of a process, including ended threads. The process must have a scratch
     * region, which is memory that the runtime maps for injected calls. Must run on the tracer thread of the process.
     *
     * @param tid a stopped thread of the process, which makes the call
     */
    public static ResourceUsage total(TracedProcess process, int tid) {
        long at = process.injection().new Payload().reserve(ResourceUsage.RUSAGE_BYTES);
        process.callOrThrow(tid, "getrusage", Nr.GETRUSAGE, RUSAGE_SELF, at);
        ByteBuffer rusage = readResult(process, at, ResourceUsage.RUSAGE_BYTES);
        return ResourceUsage.read(nanos(process.pid(), ProcessorClock.EXACT, new NativeMemory(TIMESPEC_BYTES)), rusage);
    }

    private static ThreadBatches.Task question(int tid) {
        return new ThreadBatches.Task(tid, new byte[ANSWER_BYTES], UsageReader::threadSteps);
    }

    /** Returns the steps with which a thread writes its usage to an address. */
    static List<Step> threadSteps(long at) {
        return List.of(
                Step.of("getrusage", Nr.GETRUSAGE, RUSAGE_THREAD, at + TIMESPEC_BYTES),
                Step.of("clock_gettime", Nr.CLOCK_GETTIME, CLOCK_THREAD, at));
    }

    /** Reads what {@link #threadSteps} has written, from the position of a buffer. */
    static ResourceUsage readAnswer(ByteBuffer answer) {
        return ResourceUsage.read(answer.getLong() * SECOND_NANOS + answer.getLong(), answer);
    }

    private static ByteBuffer readResult(TracedProcess process, long at, int bytes) {
        return ByteBuffer.wrap(process.memory().read(process.pid(), at, bytes)).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Returns a processor clock of a process, in nanoseconds. 0 if the process has ended. Thread-safe.
     *
     * @param timespec memory for a struct timespec
     */
    public static long nanos(int pid, ProcessorClock clock, NativeMemory timespec) {
        long number = ~(long) pid << CLOCK_SHIFT | clock.code(); // linux/posix-timers.h, make_process_cpuclock
        long got = Kernel.call(Nr.CLOCK_GETTIME, number, timespec.address());
        return Kernel.failed(got) ? 0 : timespec.getLong(0) * SECOND_NANOS + timespec.getLong(Long.BYTES);
    }

    /**
     * Returns the processor clock of a thread, in nanoseconds. For a running thread, this is the value at its last
     * clock tick. 0 if the thread has ended. Thread-safe.
     */
    public static long threadNanos(int pid, int tid) {
        return KernelText.schedstat(file(pid, tid, "schedstat"))
                .map(ThreadTimes.Times::ranNanos)
                .orElse(0L);
    }

    /**
     * Returns the usage of a thread without stopping it. The kernel then reports user and system time only in clock
     * ticks. Thread-safe.
     */
    public static ResourceUsage thread(int pid, int tid) {
        String stat = file(pid, tid, "stat");
        String status = file(pid, tid, "status");
        String[] words = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ");
        if (words.length <= STAT_SYSTEM) {
            return ResourceUsage.NONE;
        }
        List<Long> counts = new ArrayList<>(Collections.nCopies(ResourceUsage.COUNTS, 0L));
        counts.set(MINOR_FAULTS, Long.parseLong(words[STAT_MINOR_FAULTS]));
        counts.set(MAJOR_FAULTS, Long.parseLong(words[STAT_MAJOR_FAULTS]));
        counts.set(WAITS, field(status, "voluntary_ctxt_switches:"));
        counts.set(PREEMPTIONS, field(status, "nonvoluntary_ctxt_switches:"));
        return new ResourceUsage(
                threadNanos(pid, tid),
                Long.parseLong(words[STAT_USER]) * TICK_MICROS,
                Long.parseLong(words[STAT_SYSTEM]) * TICK_MICROS,
                field(status, MemoryPeaks.RESIDENT_KEY),
                counts);
    }

    /** Returns the memory peaks that this node's kernel has recorded for a process. Thread-safe. */
    public static MemoryPeaks peaks(int pid) {
        return peaks(file(pid, pid, "status"));
    }

    /** Returns the memory peaks in the contents of /proc/PID/status. */
    public static MemoryPeaks peaks(String status) {
        return new MemoryPeaks(field(status, MemoryPeaks.VIRTUAL_KEY), field(status, MemoryPeaks.RESIDENT_KEY));
    }

    private static long field(String text, String key) {
        OptionalLong value = KernelText.field(text, key);
        return value.orElse(0);
    }

    private static String file(int pid, int tid, String name) {
        return KernelFiles.read(Path.of("/proc/" + pid + "/task/" + tid + "/" + name));
    }
}
