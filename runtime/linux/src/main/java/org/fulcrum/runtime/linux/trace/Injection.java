package org.fulcrum.runtime.linux.trace;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGTRAP;
import static org.fulcrum.runtime.abi.SignalNumbers.SI_KERNEL;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.proc.WaitStatus;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.SignalInfo;

/**
 * Makes stopped threads of one process execute system calls. A single call runs between two ptrace stops, at its entry
 * and at its exit. A list of calls needs no stops in between: the parasite, the runtime's code in the process, executes
 * them in a loop. Injections overwrite the thread's registers, so the caller must have saved them. Confined to the
 * tracer thread.
 *
 * <p>All signals except SIGTRAP must be blocked in the thread. If SIGTRAP were blocked, the kernel would reset its
 * action when it forces this signal (kernel/signal.c, force_sig_info_to_task).
 */
public final class Injection {
    /** Signal mask during injections: all signals except SIGTRAP are blocked. */
    public static final long INJECTION_MASK = ~(1L << 4);

    /**
     * Signal mask of a thread that would execute the program if its tracer died now. The next runtime recognizes by
     * this mask that the thread was held. The signals of the thread's own faults are not blocked (SIGILL, SIGTRAP,
     * SIGBUS, SIGFPE, SIGSEGV, SIGSYS). A fault whose signal is blocked kills the process, and some programs cause
     * faults on purpose (a JVM at its safepoints).
     */
    public static final long HELD_THREAD_MASK = ~(1L << 3 | 1L << 4 | 1L << 6 | 1L << 7 | 1L << 10 | 1L << 30);

    private static final int FIRST_PAYLOAD_BYTES = 256;

    private final Ptrace ptrace;
    private final RemoteMemory memory;
    private final int pid;
    private long injectionPoint;
    private long scratch;

    private final List<Integer> newTids = new ArrayList<>();

    /**
     * Prepares injections into threads of the process {@code pid}.
     *
     * @param injectionPoint address of a syscall instruction in the process
     */
    public Injection(Ptrace ptrace, RemoteMemory memory, int pid, long injectionPoint) {
        this.ptrace = ptrace;
        this.memory = memory;
        this.pid = pid;
        this.injectionPoint = injectionPoint;
    }

    /**
     * Makes threads execute all further calls in the runtime's own code in the process. This code is in the scratch
     * region at {@code base}.
     */
    public void useScratch(long base) {
        scratch = base;
        injectionPoint = base + ParasiteLayout.INJECTION_POINT;
    }

    /**
     * Uses another syscall instruction for single calls. Needed when the scratch region, the runtime's memory in the
     * process, does not exist yet or will be unmapped.
     */
    public void useInjectionPoint(long syscallInstruction) {
        scratch = 0;
        injectionPoint = syscallInstruction;
    }

    /** Returns the first address of the scratch region, the runtime's memory in the process; 0 if there is none. */
    public long scratch() {
        return scratch;
    }

    /**
     * Returns the ids of the threads or processes that the last call or batch has created, in the tracer's PID
     * namespace.
     */
    public List<Integer> newTids() {
        return List.copyOf(newTids);
    }

    /** One system call of a batch. */
    public record Step(String description, boolean mayFail, int nr, long... arguments) {
        /** Returns a step whose call must succeed. */
        public static Step of(String description, int nr, long... arguments) {
            return new Step(description, false, nr, arguments);
        }

        /** Returns a step whose call may fail. The caller checks the result. */
        public static Step tolerant(String description, int nr, long... arguments) {
            return new Step(description, true, nr, arguments);
        }

        /**
         * Returns a description for error messages. If the step has only the name of its call, the arguments are added.
         */
        String fullDescription() {
            return description.indexOf(' ') >= 0
                    ? description
                    : Arrays.stream(arguments)
                            .mapToObj(argument -> "0x" + Long.toHexString(argument))
                            .collect(Collectors.joining(", ", description + "(", ")"));
        }
    }

    /**
     * Executes one call.
     *
     * @param base registers of the thread; only flags and segment bases matter
     * @return the result of the call, or a negative errno
     */
    public long call(int tid, Registers base, int nr, long... arguments) {
        startCall(tid, base, nr, arguments);
        newTids.clear();
        boolean entered = false;
        while (true) {
            Kernel.check(ptrace.resumeToSyscall(tid), "running a system call in thread " + tid);
            WaitStatus status = ptrace.await(tid);
            if (!status.stopped()) {
                throw new TraceeEnded(status);
            }
            if (isNewThread(status)) {
                newTids.add((int) ptrace.eventMessage(tid));
            } else if (status.syscallStop()) {
                long result = entered ? ptrace.registers(tid).rax() : 0;
                if (entered && !Errno.isRestart(result)) {
                    return result;
                }
                if (entered) {
                    startCall(tid, base, nr, arguments);
                }
                entered = !entered;
            }
        }
    }

    /** Executes one call that must succeed. */
    public long callOrThrow(int tid, Registers base, String description, int nr, long... arguments) {
        return Kernel.check(call(tid, base, nr, arguments), description + " in process " + pid);
    }

    /** Sets the registers for a call. A thread that is detached now makes the call, and then waits. */
    public void startCall(int tid, Registers base, int nr, long... arguments) {
        Registers r = base.copy();
        r.rip(injectionPoint);
        r.rax(nr);
        r.origRax(-1);
        for (int i = 0; i < 6; i++) {
            r.argument(i, i < arguments.length ? arguments[i] : 0);
        }
        ptrace.setRegisters(tid, r);
    }

    private static boolean isNewThread(WaitStatus status) {
        return status.event() == WaitStatus.EVENT_CLONE
                || status.event() == WaitStatus.EVENT_FORK
                || status.event() == WaitStatus.EVENT_VFORK;
    }

    /**
     * Executes several calls in order, and stops the thread only once, after the last call. Needs the scratch region,
     * the runtime's memory in the process.
     *
     * @return one result per call
     * @throws KernelException for the first failed call that must succeed
     */
    public long[] batch(int tid, Registers base, List<Step> steps) {
        long[] results = new long[steps.size()];
        for (int from = 0; from < steps.size(); from += ParasiteLayout.MAX_STEPS) {
            int to = Math.min(steps.size(), from + ParasiteLayout.MAX_STEPS);
            runBatch(tid, base, steps.subList(from, to), results, from);
        }
        return results;
    }

    private void runBatch(int tid, Registers base, List<Step> steps, long[] results, int firstResult) {
        long area = scratch + ParasiteLayout.BATCH_AREA;
        startBatch(tid, base, steps, area, scratch + ParasiteLayout.BATCH_STACK);
        awaitTrap(tid);
        System.arraycopy(resultsOf(steps, area), 0, results, firstResult, steps.size());
    }

    /** Lets a thread begin a batch. The steps are stored at {@code area}. */
    void startBatch(int tid, Registers base, List<Step> steps, long area, long stackTop) {
        memory.write(pid, area, encode(steps));
        Registers r = base.copy();
        r.rip(scratch + ParasiteLayout.BATCH);
        r.origRax(-1);
        r.argument(0, area);
        r.rsp(stackTop);
        ptrace.setRegisters(tid, r);
        newTids.clear();
        resume(tid);
    }

    private void resume(int tid) {
        Kernel.check(ptrace.resume(tid, 0), "running system calls in thread " + tid);
    }

    /** Returns the results of a batch that has ended. Throws for the first failed call that must succeed. */
    long[] resultsOf(List<Step> steps, long area) {
        ByteBuffer output =
                ByteBuffer.wrap(memory.read(pid, area, size(steps.size()))).order(ByteOrder.LITTLE_ENDIAN);
        int done = (int) output.getLong(8);
        long[] results = new long[steps.size()];
        for (int i = 0; i < steps.size() && i <= done; i++) {
            results[i] = output.getLong(ParasiteLayout.BATCH_HEAD_BYTES + (i + 1) * ParasiteLayout.STEP_BYTES - 8);
        }
        if (done < steps.size()) {
            throw new KernelException(steps.get(done).fullDescription() + " in process " + pid, (int) -results[done]);
        }
        return results;
    }

    /** Waits for the end of a batch. */
    void awaitTrap(int tid) {
        while (true) {
            WaitStatus status = ptrace.await(tid);
            if (!status.stopped()) {
                throw new TraceeEnded(status);
            }
            if (isNewThread(status)) {
                newTids.add((int) ptrace.eventMessage(tid));
            } else if (status.event() == 0 && status.signal() == SIGTRAP && isBreakpoint(tid)) {
                return;
            }
            resume(tid);
        }
    }

    /** Returns false for a SIGTRAP that was pending in the program. Such a signal is lost. */
    private boolean isBreakpoint(int tid) {
        return SignalInfo.code(ptrace.signalInfo(tid)) == SI_KERNEL;
    }

    private static int size(int steps) {
        return ParasiteLayout.BATCH_HEAD_BYTES + steps * ParasiteLayout.STEP_BYTES;
    }

    private static byte[] encode(List<Step> steps) {
        ByteBuffer out = ByteBuffer.allocate(size(steps.size())).order(ByteOrder.LITTLE_ENDIAN);
        out.putLong(steps.size()).putLong(0);
        for (Step step : steps) {
            out.putLong(step.nr());
            for (int i = 0; i < 6; i++) {
                out.putLong(i < step.arguments().length ? step.arguments()[i] : 0);
            }
            out.putLong(step.mayFail() ? 1 : 0).putLong(0);
        }
        return out.array();
    }

    /** Collects the data to which pointer arguments of batched calls refer. */
    public final class Payload {
        private ByteBuffer bytes = ByteBuffer.allocate(FIRST_PAYLOAD_BYTES);

        /** Adds data. Returns the address that the data will have in the process. */
        public long add(byte[] data) {
            long address = scratch + ParasiteLayout.PAYLOAD_AREA + bytes.position();
            int end = bytes.position() + data.length + 7 & ~7;
            if (end > bytes.capacity()) {
                bytes = ByteBuffer.allocate(Math.min(2 * end, ParasiteLayout.PAYLOAD_BYTES))
                        .put(bytes.flip());
            }
            bytes.put(data).position(end);
            return address;
        }

        /** Reserves bytes for results. Returns their address in the process. */
        public long reserve(int length) {
            return add(new byte[length]);
        }

        /** Returns the number of free bytes. */
        public int remaining() {
            return ParasiteLayout.PAYLOAD_BYTES - bytes.position();
        }

        /** Writes all collected data into the process. */
        public void write() {
            byte[] used = new byte[bytes.position()];
            bytes.get(0, used);
            memory.write(pid, scratch + ParasiteLayout.PAYLOAD_AREA, used);
        }
    }
}
