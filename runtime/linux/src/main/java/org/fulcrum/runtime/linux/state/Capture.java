package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.ClockFlags.TIMER_ABSTIME;
import static org.fulcrum.runtime.abi.Prctl.PR_GET_TID_ADDRESS;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGSTOP;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.proc.SleepTimes;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.Ptrace;
import org.fulcrum.runtime.linux.trace.StoppedCalls;
import org.fulcrum.runtime.linux.trace.ThreadBatches;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.ResourceUsage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.Vma;

/**
 * Reads the state of a stopped process. The kernel that runs the captured threads next repeats their interrupted system
 * calls. Confined to the tracer thread.
 */
public final class Capture {
    private static final int SIGACTION_TABLE_BYTES = ProcessImage.SIGNALS * ProcessImage.SIGACTION_BYTES;
    private static final int THREAD_ANSWER_BYTES = 32;

    /**
     * Field numbers in /proc/PID/stat, in the order of struct prctl_mm_map. -1 stands for the program break (brk(2)).
     */
    private static final int[] MEMORY_MAP_FIELDS = {26, 27, 45, 46, 47, -1, 28, 48, 49, 50, 51};

    private static final int FIRST_FIELD = 3;

    private final TracedProcess process;
    private final ContinuedCalls continuedCalls;
    private final InterruptedWaits timedWaits;
    private final Map<Integer, ResourceUsage> threadUsage = new HashMap<>();
    private long readAtNanos;

    /** Answers questions about interrupted calls. The answers come from the node where the calls' files are open. */
    public interface InterruptedCalls {
        /** Returns the {@link AwaitedAmount} of a call that has transferred some bytes or messages. */
        long awaitedAmount(int tid, Registers registers);

        /** Returns the socket timeout that limits a call, in nanoseconds; 0 if there is none. */
        long timeoutNanos(int tid, Registers registers);
    }

    /**
     * Prepares the capture of a process whose threads are all stopped.
     *
     * @param sleeps how long each thread had been waiting when it was stopped
     */
    public Capture(TracedProcess process, SleepTimes sleeps, InterruptedCalls cutCalls) {
        this.process = process;
        timedWaits = new InterruptedWaits(process);
        continuedCalls = new ContinuedCalls(process, sleeps, cutCalls, timedWaits);
    }

    /** Returns a capture for a process that runs on its home node. */
    public static Capture atHome(TracedProcess process, SleepTimes sleeps) {
        return new Capture(process, sleeps, new InterruptedCalls() {
            @Override
            public long awaitedAmount(int tid, Registers registers) {
                return AwaitedAmount.ofInterruptedCall(process.pid(), (int) registers.origRax(), registers.arguments());
            }

            @Override
            public long timeoutNanos(int tid, Registers registers) {
                return SocketTimeouts.nanos(process.pid(), registers.origRax(), registers.argument(0));
            }
        });
    }

    /** Returns whether a thread has an interrupted call that must continue. Valid after {@link #readThreads}. */
    public boolean hasInterruptedCall() {
        return continuedCalls.needsRuntime();
    }

    /**
     * Returns the threads, changed so that each interrupted call continues with its remaining part. The process must be
     * ready for injected calls.
     */
    public List<ThreadImage> withContinuedCalls(List<ThreadImage> threads) {
        return continuedCalls.applyTo(threads);
    }

    /**
     * Returns the threads, with the unchanged registers of those that were stopped at the end of a transfer. If this
     * state is restored, another capture can still continue the transfers.
     */
    public List<ThreadImage> withStoppedTransfers(List<ThreadImage> threads) {
        return threads.stream()
                .map(t -> {
                    Registers stopped = process.stopRegisters(t.tid());
                    return InterruptedTransfers.hasTransferred(stopped) ? t.withRegisters(stopped.copy()) : t;
                })
                .toList();
    }

    /**
     * Reads the registers and all other state that can be read without making the threads execute system calls. Must be
     * called first. Afterwards the caller must block the signals of all threads ({@link TracedProcess#blockSignals}).
     */
    public List<ThreadImage> readThreads() {
        readAtNanos = System.nanoTime();
        List<ThreadImage> threads = new ArrayList<>();
        for (int tid : process.threads()) {
            threads.add(readThread(tid));
        }
        return threads;
    }

    private ThreadImage readThread(int tid) {
        Ptrace ptrace = process.ptrace();
        int hostTid = process.hostTid(tid);
        Registers registers = process.stopRegisters(tid).copy();
        long mask = ptrace.signalMask(hostTid);
        long[] rseq = ptrace.restartableSequence(hostTid);
        RestartedCall.repeatOwnCall(process, registers);
        Registers stopped = registers.copy();
        if (InterruptedTransfers.hasTransferred(stopped) && !isSignalled(tid, hostTid, mask)) {
            continuedCalls.noteTransfer(tid, stopped);
        }
        if (prepareRestart(registers, CallMask.blocksMore(process, hostTid, registers))) {
            continuedCalls.noteWait(tid, stopped, registers);
        }
        abortSequence(registers, rseq[0]);
        byte[] extended = ptrace.extendedState(hostTid);
        List<byte[]> pending = ptrace.pendingSignals(hostTid, false);
        long[] robust = robustList(hostTid);
        return new ThreadImage(
                tid,
                registers,
                extended,
                mask,
                rseq[0],
                (int) rseq[1],
                rseq[2],
                robust[0],
                robust[1],
                0,
                0,
                0,
                0,
                pending,
                Scheduling.of(hostTid));
    }

    /**
     * Returns whether an unblocked signal for the thread has arrived. Such a signal ends a transfer, which then must
     * not continue. Ignored signals do not count: the kernel queues them only because the thread is traced.
     */
    private boolean isSignalled(int tid, int hostTid, long mask) {
        long caught = process.stash().stream()
                .filter(s -> s.tid() == tid || s.tid() == 0)
                .mapToLong(s -> Signals.bit(s.signal()))
                .reduce(0, (a, b) -> a | b);
        long unblocked = (ProcFs.pendingSignalMask(hostTid) | caught) & ~mask;
        return unblocked != 0 && (unblocked & ~Signals.ignoredBy(hostTid)) != 0;
    }

    /**
     * Prepares an interrupted call for the kernel that runs the thread next. That kernel repeats the call, or ends it
     * with EINTR if a signal handler runs first (signal(7)).
     *
     * @param blocksMore the result of {@link CallMask#blocksMore}; such a call is made again after the handler
     * @return whether the call was interrupted
     */
    static boolean prepareRestart(Registers r, boolean blocksMore) {
        if (r.origRax() < 0) {
            return false;
        }
        if (!Errno.isRestart(r.rax()) && !StoppedCalls.endedByTracer(r)) {
            r.origRax(-1);
            return false;
        }
        continueSleep(r);
        if (blocksMore) {
            r.rewind();
        } else if (r.rax() != -Errno.ERESTARTSYS && r.rax() != -Errno.ERESTARTNOINTR) {
            r.rax(-Errno.ERESTARTNOHAND); // other restart codes depend on state in this kernel
        }
        return true;
    }

    /**
     * Lets an interrupted sleep continue with its remaining time. The kernel has just written that time to the address
     * that the program gave for it.
     */
    private static void continueSleep(Registers r) {
        if (r.origRax() == Nr.NANOSLEEP && r.argument(1) != 0) {
            r.argument(0, r.argument(1));
        } else if (r.origRax() == Nr.CLOCK_NANOSLEEP && (r.argument(1) & TIMER_ABSTIME) == 0 && r.argument(3) != 0) {
            r.argument(2, r.argument(3));
        }
    }

    /** Moves a thread that is inside a restartable sequence to the abort handler, as after any migration (rseq(2)). */
    private void abortSequence(Registers r, long rseqAddress) {
        if (rseqAddress == 0) {
            return;
        }
        long descriptor = readLongs(rseqAddress + 8, 1).getLong();
        if (descriptor == 0) {
            return;
        }
        ByteBuffer cs = readLongs(descriptor, 4);
        long start = cs.getLong(8);
        long length = cs.getLong(16);
        if (Long.compareUnsigned(r.rip() - start, length) < 0) {
            r.rip(cs.getLong(24));
        }
    }

    private ByteBuffer readLongs(long address, int count) {
        return ByteBuffer.wrap(process.memory().read(process.pid(), address, 8 * count))
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    private static long[] robustList(int hostTid) {
        NativeMemory m = new NativeMemory(16);
        long result = Kernel.call(Nr.GET_ROBUST_LIST, hostTid, m.address(), m.at(8));
        return Kernel.failed(result) ? new long[2] : new long[] {m.getLong(0), m.getLong(8)};
    }

    /**
     * Returns the state that must be restored if the runtime dies before the move is committed. The state consists of
     * the threads as they were read, and of caught signals, which are in no kernel queue any more.
     *
     * @param base address that the scratch region will have
     */
    public ProcessImage undoImage(List<ThreadImage> threads, long base, int slots) {
        List<ThreadImage> undoThreads = threads.stream()
                .map(t -> t.withKernelState(t.clearTid(), 0, 0, 0, stashedSignals(t.tid())))
                .toList();
        return new ProcessImage(
                process.leader(),
                base,
                slots,
                undoThreads,
                List.of(),
                new byte[0],
                List.of(),
                new byte[0],
                stashedSignals(0),
                "");
    }

    /** Treatment of the pending signals of the whole process. */
    public enum ProcessSignals {
        /** The signals stay in the deputy's queue, and the deputy's signal listener relays them. */
        STAY_AT_HOME,
        /** The signals travel with the image, because the captured process will end. */
        TRAVEL
    }

    /**
     * Reads the remaining state and returns the complete image. Needs the scratch region, the runtime's memory in the
     * process.
     */
    public ProcessImage complete(List<ThreadImage> threads, int slots, ProcessSignals processSignals) {
        byte[] actions = signalActions();
        List<ThreadImage> completeThreads = completeThreads(threads);
        List<Vma> mappings = process.mappingsWithFlags();
        List<byte[]> pending = stashedSignals(0); // first, because they are older than the signals still in the queue
        if (processSignals == ProcessSignals.TRAVEL) {
            pending.addAll(process.ptrace().pendingSignals(process.hostTid(process.leader()), true));
        }
        try {
            long clock = InterruptedWaits.clockNanos(process);
            long sinceRead = System.nanoTime() - readAtNanos;
            ProcessImage image = new ProcessImage(
                    process.leader(),
                    process.injection().scratch(),
                    slots,
                    completeThreads,
                    mappings,
                    actions,
                    memoryMap(),
                    ProcFs.bytes(process.pid(), "auxv"),
                    pending,
                    ProcFs.text(process.pid(), "comm").orElse("?").strip(),
                    clock,
                    new ThreadTimers(process).read(),
                    List.of(),
                    new SettingsCalls(process).read());
            return timedWaits.withTimeoutsAfter(image, sinceRead);
        } catch (IOException e) {
            throw new UncheckedIOException("reading process " + process.pid(), e);
        }
    }

    private List<byte[]> stashedSignals(int tid) {
        List<byte[]> infos = new ArrayList<>();
        process.stash().stream().filter(s -> s.tid() == tid).forEach(s -> infos.add(s.info()));
        return infos;
    }

    private byte[] signalActions() {
        return signalActions(process);
    }

    /** Returns the actions of all signals of a stopped process as one table, ordered by signal number. */
    static byte[] signalActions(TracedProcess process) {
        Injection.Payload payload = process.injection().new Payload();
        long table = payload.reserve(SIGACTION_TABLE_BYTES);
        List<Step> steps = new ArrayList<>();
        for (int signal = 1; signal <= ProcessImage.SIGNALS; signal++) {
            if (signal != SIGKILL && signal != SIGSTOP) {
                long at = table + (long) ProcessImage.SIGACTION_BYTES * (signal - 1);
                steps.add(Step.of("rt_sigaction", Nr.RT_SIGACTION, signal, 0, at, 8));
            }
        }
        payload.write();
        process.batch(process.leader(), steps);
        return process.memory().read(process.pid(), table, SIGACTION_TABLE_BYTES);
    }

    private List<ThreadImage> completeThreads(List<ThreadImage> threads) {
        Map<Integer, ByteBuffer> answers = ThreadBatches.run(
                process,
                threads.stream()
                        .map(t -> new ThreadBatches.Task(
                                t.tid(),
                                new byte[THREAD_ANSWER_BYTES + UsageReader.ANSWER_BYTES],
                                Capture::threadSteps))
                        .toList());
        answers.forEach(
                (tid, answer) -> threadUsage.put(tid, UsageReader.readAnswer(answer.position(THREAD_ANSWER_BYTES))));
        return threads.stream()
                .map(t -> completeThread(t, Objects.requireNonNull(answers.get(t.tid()))))
                .toList();
    }

    private static List<Step> threadSteps(long at) {
        List<Step> steps = new ArrayList<>(UsageReader.threadSteps(at + THREAD_ANSWER_BYTES));
        steps.add(Step.of("PR_GET_TID_ADDRESS", Nr.PRCTL, PR_GET_TID_ADDRESS, at));
        steps.add(Step.of("sigaltstack", Nr.SIGALTSTACK, 0, at + 8));
        return steps;
    }

    /** Returns the resources that the process has used on this node. Must follow {@link #complete}. */
    public ProcessUsage usage() {
        return new ProcessUsage(UsageReader.total(process, process.leader()), threadUsage);
    }

    private ThreadImage completeThread(ThreadImage t, ByteBuffer answer) {
        List<byte[]> pending = stashedSignals(t.tid());
        pending.addAll(t.pending());
        return t.withKernelState(answer.getLong(0), answer.getLong(8), answer.getInt(16), answer.getLong(24), pending);
    }

    private List<Long> memoryMap() throws IOException {
        String[] stat = ProcFs.stat(process.pid());
        List<Long> values = new ArrayList<>();
        for (int field : MEMORY_MAP_FIELDS) {
            values.add(
                    field < 0
                            ? process.call(process.leader(), Nr.BRK, 0)
                            : Long.parseUnsignedLong(stat[field - FIRST_FIELD]));
        }
        return values;
    }
}
