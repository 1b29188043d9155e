package org.fulcrum.runtime.linux.proc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.ThreadScheduling;

/**
 * Reads and sets the scheduling of threads: policy, processors and timer slack. The threads need not be stopped.
 * Thread-safe.
 */
public final class Scheduling {
    public static final int ATTRIBUTES_BYTES = 56;
    private static final int POLICY = 4;

    /** SCHED_FIFO, SCHED_RR and SCHED_DEADLINE. */
    private static final Set<Integer> REAL_TIME_POLICIES = Set.of(1, 2, 6);

    public static final int NICE = 16;
    private static final int PRIORITY = 20;
    private static final int RUNTIME = 24;
    private static final int DEADLINE = 32;

    /** Size of a processor mask, in bytes. It covers 8192 processors, the maximum of Linux on x86-64. */
    private static final int PROCESSORS_BYTES = 1024;

    private static final String SLACK = "timerslack_ns";

    private Scheduling() {}

    /** Returns the scheduling of a thread. {@code tid} is its thread id on this node. */
    public static ThreadScheduling of(int tid) {
        NativeMemory memory = new NativeMemory(PROCESSORS_BYTES);
        long result = Kernel.call(Nr.SCHED_GETATTR, tid, memory.address(), ATTRIBUTES_BYTES, 0);
        byte[] attributes = Kernel.failed(result) ? new byte[0] : memory.get(0, ATTRIBUTES_BYTES);
        byte[] processors = processors(tid, memory);
        boolean unrestricted = Arrays.equals(processors, processors(0, memory));
        return new ThreadScheduling(attributes, unrestricted ? new byte[0] : processors, slack(tid));
    }

    private static long slack(int tid) {
        return ProcFs.text(tid, SLACK).map(String::strip).map(Long::valueOf).orElse(0L);
    }

    /** Returns a view of a struct sched_attr. */
    public static ByteBuffer attributes(byte[] struct) {
        return ByteBuffer.wrap(struct).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Returns whether two known schedulings differ in the policy or its parameters. Ignores the nice value, and the
     * runtime, where the kernel reports its own time slice for ordinary threads.
     */
    public static boolean differInPolicy(ThreadScheduling a, ThreadScheduling b) {
        return differ(a, b, POLICY, NICE)
                || differ(a, b, PRIORITY, RUNTIME)
                || differ(a, b, DEADLINE, ATTRIBUTES_BYTES);
    }

    private static boolean differ(ThreadScheduling a, ThreadScheduling b, int from, int to) {
        return !Arrays.equals(a.attributes(), from, to, b.attributes(), from, to);
    }

    /** Returns a mask that allows every processor of any node. */
    static byte[] allProcessors() {
        byte[] mask = new byte[PROCESSORS_BYTES];
        Arrays.fill(mask, (byte) -1);
        return mask;
    }

    /** Returns the mask of the processors on which a thread may run. Empty if the thread has ended. */
    public static byte[] processorsOf(int tid) {
        return processors(tid, new NativeMemory(PROCESSORS_BYTES));
    }

    private static byte[] processors(int tid, NativeMemory memory) {
        long bytes = Kernel.call(Nr.SCHED_GETAFFINITY, tid, PROCESSORS_BYTES, memory.address());
        return Kernel.failed(bytes) ? new byte[0] : memory.get(0, (int) bytes);
    }

    /**
     * Applies the scheduling that a thread had on another node. Settings that this node cannot or may not apply are
     * skipped.
     */
    public static void apply(int tid, ThreadScheduling manners) {
        NativeMemory memory = new NativeMemory(PROCESSORS_BYTES);
        if (manners.attributes().length == ATTRIBUTES_BYTES) {
            memory.put(0, manners.attributes(), 0, ATTRIBUTES_BYTES);
            // A new body has the runtime's nice value, and sched_setattr(2) replaces it only for some policies.
            Niceness.set(tid, Math.max(Niceness.of(tid), memory.getInt(NICE)));
            Kernel.call(Nr.SCHED_SETATTR, tid, memory.address(), 0);
        }
        int bytes = Math.min(manners.processorMask().length, PROCESSORS_BYTES);
        // An unchanged mask may be that of a cpuset. As an affinity, it would not grow with the cpuset.
        if (bytes > 0 && !Arrays.equals(manners.processorMask(), processors(tid, memory))) {
            memory.put(0, manners.processorMask(), 0, bytes);
            Kernel.call(Nr.SCHED_SETAFFINITY, tid, bytes, memory.address());
        }
        if (manners.timerSlackNanos() > 0 && manners.timerSlackNanos() != slack(tid)) {
            setSlack(tid, manners.timerSlackNanos());
        }
    }

    /**
     * Returns {@code wanted}, but with the priority of a local thread if {@code wanted} is real-time or below nice 0.
     */
    public static ThreadScheduling limitedTo(int tid, ThreadScheduling wanted) {
        ByteBuffer attributes = attributes(wanted.attributes());
        boolean raised = attributes.limit() == ATTRIBUTES_BYTES
                && (REAL_TIME_POLICIES.contains(attributes.getInt(POLICY)) || attributes.getInt(NICE) < 0);
        return raised
                ? new ThreadScheduling(of(tid).attributes(), wanted.processorMask(), wanted.timerSlackNanos())
                : wanted;
    }

    /** Takes real-time policies and negative nice values away from all threads of a process. */
    public static void limitToOrdinary(int pid) {
        NativeMemory attributes = new NativeMemory(ATTRIBUTES_BYTES);
        for (int tid : ProcFs.threads(pid)) {
            if (Kernel.call(Nr.SCHED_GETATTR, tid, attributes.address(), ATTRIBUTES_BYTES, 0) == 0
                    && REAL_TIME_POLICIES.contains(attributes.getInt(POLICY))) {
                attributes.clear(0, ATTRIBUTES_BYTES);
                Kernel.call(Nr.SCHED_SETATTR, tid, attributes.address(), 0);
            }
            Niceness.set(tid, Math.max(0, Niceness.of(tid)));
        }
    }

    /** Binds all threads of a process to processors. */
    public static void confine(int pid, BitSet processors) {
        NativeMemory memory = new NativeMemory(PROCESSORS_BYTES);
        memory.put(0, Arrays.copyOf(processors.toByteArray(), PROCESSORS_BYTES), 0, PROCESSORS_BYTES);
        ProcFs.threads(pid).forEach(tid -> Kernel.call(Nr.SCHED_SETAFFINITY, tid, PROCESSORS_BYTES, memory.address()));
    }

    /** Binds the calling thread, which must be a platform thread, to one processor. Returns whether that succeeded. */
    static boolean bindToProcessor(int processor) {
        NativeMemory memory = new NativeMemory(PROCESSORS_BYTES);
        if (processor < 0 || processor >= PROCESSORS_BYTES * Byte.SIZE) {
            return false;
        }
        memory.put(0, new byte[PROCESSORS_BYTES], 0, PROCESSORS_BYTES);
        memory.put(processor / Byte.SIZE, new byte[] {(byte) (1 << processor % Byte.SIZE)}, 0, 1);
        return !Kernel.failed(Kernel.call(Nr.SCHED_SETAFFINITY, 0, PROCESSORS_BYTES, memory.address()));
    }

    private static void setSlack(int tid, long nanos) {
        try {
            Files.write(
                    Path.of("/proc", Integer.toString(tid), SLACK),
                    Long.toString(nanos).getBytes(StandardCharsets.US_ASCII));
        } catch (IOException refused) {
            // The thread keeps the default timer slack.
        }
    }
}
