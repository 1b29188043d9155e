package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.Prctl.PR_SET_NAME;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGSTOP;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGTRAP;
import static org.fulcrum.runtime.abi.SignalNumbers.SS_DISABLE;
import static org.fulcrum.runtime.abi.SignalNumbers.SS_ONSTACK;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.linux.proc.WaitStatus;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.ThreadBatches;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.TraceeEnded;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadImage;

/** Creates the threads of an image in a stopped process and restores their state. Confined to the tracer thread. */
public final class ThreadRebuild {
    /** Flags with which pthread_create(3) creates threads: CLONE_VM, FS, FILES, SIGHAND, THREAD and SYSVSEM. */
    public static final long THREAD_FLAGS = 0x100 | 0x200 | 0x400 | 0x800 | 0x10000 | 0x40000;

    public static final int CLONE_ARGS_BYTES = 88;
    private static final int CLONE_ARGS_SET_TID = 64;
    private static final int CLONE_ARGS_SET_TID_SIZE = 72;
    private static final int THREADS_PER_BATCH = 256;
    private static final int RSEQ_FLAG_UNREGISTER = 1;
    /**
     * Commands of membarrier(2) that register a process for global barriers, private barriers, code and restartable
     * sequences. Only kernels since 6.3 report which of these commands the program has used, so the runtime uses all
     * commands. An unneeded registration only makes thread switches a little slower.
     */
    private static final List<Integer> BARRIERS = List.of(1 << 2, 1 << 4, 1 << 6, 1 << 8);

    private final TracedProcess process;
    private final ProcessImage image;

    public ThreadRebuild(TracedProcess process, ProcessImage image) {
        this.process = process;
        this.image = image;
    }

    /** Creates the missing threads, with the ids that they have at home. The threads stay stopped. */
    public static void create(TracedProcess process, Collection<Integer> wanted) {
        List<Integer> tids = wanted.stream().filter(tid -> !process.has(tid)).toList();
        for (int from = 0; from < tids.size(); from += THREADS_PER_BATCH) {
            List<Integer> group = tids.subList(from, Math.min(tids.size(), from + THREADS_PER_BATCH));
            Injection.Payload payload = process.injection().new Payload();
            List<Step> steps =
                    group.stream().map(tid -> cloneStep(tid, payload)).toList();
            payload.write();
            process.batch(process.leader(), steps);
            List<Integer> hostTids = process.injection().newTids();
            for (int i = 0; i < group.size(); i++) {
                process.add(group.get(i), awaitFirstStop(process, hostTids.get(i)));
                process.blockSignals(group.get(i));
            }
        }
    }

    private static Step cloneStep(int tid, Injection.Payload payload) {
        ByteBuffer args = ByteBuffer.allocate(CLONE_ARGS_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        ByteBuffer setTid =
                ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putInt(0, tid);
        args.putLong(0, THREAD_FLAGS);
        args.putLong(CLONE_ARGS_SET_TID, payload.add(setTid.array()));
        args.putLong(CLONE_ARGS_SET_TID_SIZE, 1);
        return Step.of("creating thread " + tid, Nr.CLONE3, payload.add(args.array()), CLONE_ARGS_BYTES);
    }

    /** Like {@link #create}, if {@code tid} is the next id of the PID namespace. */
    public static void createWithNextId(TracedProcess process, int tid) {
        process.add(tid, createThread(process));
        if (PidNamespace.innerId(process.hostTid(tid)) != tid) {
            throw new IllegalStateException("thread " + tid + " has got another id");
        }
        process.blockSignals(tid);
    }

    /** Creates a thread for the runtime, which stays stopped. Returns its thread id on this node. */
    public static int createThread(TracedProcess process) {
        return createThreadFrom(process, process.leader());
    }

    /** Like {@link #createThread(TracedProcess)}. The new thread inherits the restrictions of its creator. */
    public static int createThreadFrom(TracedProcess process, int creator) {
        Injection.Payload payload = process.injection().new Payload();
        ByteBuffer args = ByteBuffer.allocate(CLONE_ARGS_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        long at = payload.add(args.putLong(0, THREAD_FLAGS).array());
        payload.write();
        return createThread(process, creator, "creating a thread", at);
    }

    private static int createThread(TracedProcess process, int creator, String action, long args) {
        process.callOrThrow(creator, action, Nr.CLONE3, args, CLONE_ARGS_BYTES);
        return awaitFirstStop(process, process.injection().newTids().getLast());
    }

    private static int awaitFirstStop(TracedProcess process, int hostTid) {
        WaitStatus first = process.ptrace().await(hostTid);
        if (!first.stopped()) {
            throw new TraceeEnded(first);
        }
        return hostTid;
    }

    /**
     * Sets the signal actions that differ from those of the image. An unchanged action must not be set again. If the
     * signal is ignored, the kernel would discard its pending signals, even if they are blocked. A signalfd could still
     * have read them (kernel/signal.c, do_sigaction). {@code BreakpointGuard} sets the action of SIGTRAP.
     */
    public void restoreSignalActions() {
        byte[] now = Capture.signalActions(process);
        Injection.Payload payload = process.injection().new Payload();
        long table = payload.add(image.signalActions());
        List<Step> steps = new ArrayList<>();
        for (int signal = 1; signal <= ProcessImage.SIGNALS; signal++) {
            int from = ProcessImage.SIGACTION_BYTES * (signal - 1);
            int to = from + ProcessImage.SIGACTION_BYTES;
            boolean same = Arrays.equals(now, from, to, image.signalActions(), from, to);
            if (signal != SIGKILL && signal != SIGSTOP && signal != SIGTRAP && !same) {
                long at = table + from;
                steps.add(Step.of("rt_sigaction", Nr.RT_SIGACTION, signal, at, 0, 8));
            }
        }
        payload.write();
        process.batch(process.leader(), steps);
    }

    /**
     * Gives a body the name of its program, for tools on the host. The names that the program reads and changes are
     * those of the mirrors, so a homecoming must not set them.
     */
    public void setName() {
        Injection.Payload payload = process.injection().new Payload();
        long name = payload.add((image.name() + "\0").getBytes(StandardCharsets.ISO_8859_1));
        payload.write();
        process.callOrThrow(process.leader(), "PR_SET_NAME", Nr.PRCTL, PR_SET_NAME, name);
    }

    /**
     * Restores the state that the kernel stores for each thread besides registers, such as its alternate signal stack.
     */
    public void restoreKernelState() {
        Map<Integer, ByteBuffer> unusedData = ThreadBatches.run(
                process,
                image.threads().stream()
                        .map(t -> new ThreadBatches.Task(t.tid(), altStack(t), at -> kernelStateSteps(t, at)))
                        .toList());
        for (ThreadImage t : image.threads()) {
            MatrixTiles.prepare(process, t);
            Scheduling.apply(process.hostTid(t.tid()), t.scheduling());
        }
    }

    private List<Step> kernelStateSteps(ThreadImage t, long altStack) {
        List<Step> steps = new ArrayList<>();
        steps.add(Step.of("set_tid_address", Nr.SET_TID_ADDRESS, t.clearTid()));
        if (t.robustList() != 0) {
            steps.add(Step.of("set_robust_list", Nr.SET_ROBUST_LIST, t.robustList(), t.robustLength()));
        }
        steps.add(Step.of("sigaltstack", Nr.SIGALTSTACK, altStack, 0));
        restoreSequence(t, steps);
        return steps;
    }

    /**
     * Registers the process for membarrier(2). Should come before its second thread is created. With several threads,
     * each new registration waits for a grace period of RCU, about 10 ms (kernel/sched/membarrier.c).
     */
    public static void registerBarriers(TracedProcess process) {
        process.batch(
                process.leader(),
                BARRIERS.stream()
                        .map(b -> Step.tolerant("membarrier", Nr.MEMBARRIER, b, 0, 0))
                        .toList());
    }

    private static byte[] altStack(ThreadImage t) {
        ByteBuffer stack = ByteBuffer.allocate(24).order(ByteOrder.LITTLE_ENDIAN);
        boolean none = (t.altStackFlags() & SS_DISABLE) != 0 || t.altStackPointer() == 0;
        stack.putLong(0, t.altStackPointer());
        stack.putInt(8, none ? SS_DISABLE : t.altStackFlags() & ~SS_ONSTACK);
        stack.putLong(16, t.altStackBytes());
        return stack.array();
    }

    private void restoreSequence(ThreadImage t, List<Step> steps) {
        long[] now = process.ptrace().restartableSequence(process.hostTid(t.tid()));
        if (now[0] == t.rseqAddress()) {
            return;
        }
        if (now[0] != 0) {
            steps.add(Step.of("rseq", Nr.RSEQ, now[0], now[1], RSEQ_FLAG_UNREGISTER, now[2]));
        }
        if (t.rseqAddress() != 0) {
            steps.add(Step.of("rseq", Nr.RSEQ, t.rseqAddress(), t.rseqLength(), 0, t.rseqSignature()));
        }
    }

    /**
     * Unregisters the restartable sequence of a thread before its memory is unmapped. Otherwise the kernel would write
     * into that memory.
     */
    public static void unregisterSequence(TracedProcess process, int tid) {
        long[] now = process.ptrace().restartableSequence(process.hostTid(tid));
        if (now[0] != 0) {
            process.callOrThrow(tid, "rseq", Nr.RSEQ, now[0], now[1], RSEQ_FLAG_UNREGISTER, now[2]);
        }
    }

    /**
     * Restores registers and signal masks. This is the last step before the threads run. When they resume, the kernel
     * handles calls that were interrupted.
     */
    public void restoreRegisters() {
        process.prepareCallRestarts();
        for (ThreadImage t : image.threads()) {
            int hostTid = process.hostTid(t.tid());
            process.ptrace().setExtendedState(hostTid, t.extendedState());
            process.ptrace().setSignalMask(hostTid, t.signalMask());
            process.ptrace().setRegisters(hostTid, t.registers());
        }
    }
}
