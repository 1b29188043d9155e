package org.fulcrum.runtime.linux.trace;

import static org.fulcrum.runtime.linux.sys.Kernel.check;

import java.nio.LongBuffer;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.proc.WaitStatus;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.linux.sys.Processor;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.linux.sys.SpinBudget;

/**
 * Makes ptrace(2) requests for threads that the calling thread traces. Each tracer thread needs its own instance,
 * because the instance owns the buffers.
 */
public final class Ptrace {
    /** Options for a process at home. It stops on clone, fork, vfork and exec, and its system call stops are marked. */
    public static final long OPTIONS_HOME = (1 << 1) | (1 << 2) | (1 << 3) | (1 << 4) | 1;

    /**
     * Options for a body: those of {@link #OPTIONS_HOME}, and stops for seccomp RET_TRACE. The kernel kills the body
     * when its tracer ends.
     */
    public static final long OPTIONS_BODY = OPTIONS_HOME | (1 << 7) | (1 << 20);

    private static final int CONT = 7;
    private static final int SINGLESTEP = 9;
    private static final int GETREGS = 12;
    private static final int SETREGS = 13;
    private static final int DETACH = 17;
    private static final int GETEVENTMSG = 0x4201;
    private static final int GETSIGINFO = 0x4202;
    private static final int SETSIGINFO = 0x4203;
    private static final int GETREGSET = 0x4204;
    private static final int SETREGSET = 0x4205;
    private static final int SEIZE = 0x4206;
    private static final int INTERRUPT = 0x4207;
    private static final int SYSCALL = 24;
    private static final int LISTEN = 0x4208;
    private static final int PEEKSIGINFO = 0x4209;
    private static final int GETSIGMASK = 0x420a;
    private static final int SETSIGMASK = 0x420b;
    private static final int GET_RSEQ_CONFIGURATION = 0x420f;
    private static final int NT_X86_XSTATE = 0x202;
    private static final int PEEK_SHARED = 1;

    /** Size of a siginfo_t, in bytes. */
    public static final int SIGINFO_BYTES = 128;

    private static final int SIGINFO_BATCH = 32;
    private static final int XSTATE_MAX_BYTES = 32 << 10;

    private final NativeMemory buffer = new NativeMemory(XSTATE_MAX_BYTES);
    private final LongBuffer words = buffer.buffer().asLongBuffer();
    private final NativeMemory ioVector = new NativeMemory(64);
    private final NativeMemory status = new NativeMemory(64);
    private final SpinBudget spin = new SpinBudget();

    private static long request(int request, int tid, long address, long data) {
        return Kernel.call(Nr.PTRACE, request, tid, address, data);
    }

    /** Attaches to a thread without stopping it. */
    public long seize(int tid, long options) {
        return request(SEIZE, tid, 0, options);
    }

    /** Asks a running tracee to stop. */
    public long interrupt(int tid) {
        return request(INTERRUPT, tid, 0, 0);
    }

    /** Resumes a thread and delivers a signal to it; 0 for no signal. */
    public long resume(int tid, int signal) {
        return request(CONT, tid, 0, signal);
    }

    /** Resumes a thread until it enters or leaves a system call. */
    public long resumeToSyscall(int tid) {
        return request(SYSCALL, tid, 0, 0);
    }

    /** Resumes a thread for one instruction. */
    public long step(int tid) {
        return request(SINGLESTEP, tid, 0, 0);
    }

    /** Leaves a thread in group-stop, but lets SIGCONT wake it (PTRACE_LISTEN). */
    public long listen(int tid) {
        return request(LISTEN, tid, 0, 0);
    }

    /** Stops tracing a thread, which then continues to run. */
    public long detach(int tid) {
        return request(DETACH, tid, 0, 0);
    }

    /** Returns the general registers of a thread. */
    public Registers registers(int tid) {
        check(request(GETREGS, tid, 0, buffer.address()), "PTRACE_GETREGS of " + tid);
        long[] values = new long[Registers.COUNT];
        words.get(0, values);
        return new Registers(values);
    }

    /** Writes the general registers of a thread. */
    public void setRegisters(int tid, Registers registers) {
        for (int i = 0; i < Registers.COUNT; i++) {
            words.put(i, registers.get(i));
        }
        check(request(SETREGS, tid, 0, buffer.address()), "PTRACE_SETREGS of " + tid);
    }

    /** Returns the whole floating-point and vector state of a thread, in the layout that is sent between nodes. */
    public byte[] extendedState(int tid) {
        return Processor.XSAVE.toCommonLayout(savedArea(tid));
    }

    private byte[] savedArea(int tid) {
        ioVector.putLong(0, buffer.address());
        ioVector.putLong(8, XSTATE_MAX_BYTES);
        check(request(GETREGSET, tid, NT_X86_XSTATE, ioVector.address()), "reading xstate of " + tid);
        return buffer.get(0, (int) ioVector.getLong(8));
    }

    /** Writes the floating-point and vector state of a thread. Parts that this processor lacks are skipped. */
    public void setExtendedState(int tid, byte[] state) {
        byte[] area = Processor.XSAVE.toProcessorLayout(state, savedArea(tid));
        buffer.put(0, area, 0, area.length);
        ioVector.putLong(0, buffer.address());
        ioVector.putLong(8, area.length);
        check(request(SETREGSET, tid, NT_X86_XSTATE, ioVector.address()), "writing xstate of " + tid);
    }

    /** Returns the mask of signals that a thread blocks. Bit n-1 stands for signal n. */
    public long signalMask(int tid) {
        check(request(GETSIGMASK, tid, 8, buffer.address()), "PTRACE_GETSIGMASK of " + tid);
        return buffer.getLong(0);
    }

    /** Sets the mask of signals that a thread blocks. */
    public void setSignalMask(int tid, long mask) {
        buffer.putLong(0, mask);
        check(request(SETSIGMASK, tid, 8, buffer.address()), "PTRACE_SETSIGMASK of " + tid);
    }

    /**
     * Returns the registration of a thread's restartable sequence (rseq(2)): address, length and signature. Each is 0
     * if there is none.
     */
    public long[] restartableSequence(int tid) {
        long got = request(GET_RSEQ_CONFIGURATION, tid, 24, buffer.address());
        if (Kernel.failed(got)) {
            return new long[3]; // a kernel without rseq has no registration
        }
        return new long[] {
            buffer.getLong(0), buffer.getInt(8), Integer.toUnsignedLong(buffer.getInt(12)),
        };
    }

    /** Returns the siginfo of the signal for which a thread is stopped. */
    public byte[] signalInfo(int tid) {
        check(request(GETSIGINFO, tid, 0, buffer.address()), "PTRACE_GETSIGINFO of " + tid);
        return buffer.get(0, SIGINFO_BYTES);
    }

    /** Replaces the siginfo of the signal for which a thread is stopped. */
    public void setSignalInfo(int tid, byte[] info) {
        buffer.put(0, info, 0, SIGINFO_BYTES);
        check(request(SETSIGINFO, tid, 0, buffer.address()), "PTRACE_SETSIGINFO of " + tid);
    }

    /**
     * Returns the pending signals of the thread or, if {@code shared}, of its whole process. The signals stay in their
     * queue.
     */
    public java.util.List<byte[]> pendingSignals(int tid, boolean shared) {
        java.util.List<byte[]> pending = new java.util.ArrayList<>();
        ioVector.putInt(8, shared ? PEEK_SHARED : 0);
        ioVector.putInt(12, SIGINFO_BATCH);
        while (true) {
            ioVector.putLong(0, pending.size());
            long got = request(PEEKSIGINFO, tid, ioVector.address(), buffer.address());
            for (int i = 0; i < got; i++) {
                pending.add(SignalInfo.restoreCode(buffer.get((long) SIGINFO_BYTES * i, SIGINFO_BYTES)));
            }
            if (got < SIGINFO_BATCH) {
                return pending;
            }
        }
    }

    /** Returns the number that a fork, clone, exec or exit event carries, for example the id of the new thread. */
    public long eventMessage(int tid) {
        check(request(GETEVENTMSG, tid, 0, buffer.address()), "PTRACE_GETEVENTMSG of " + tid);
        return buffer.getLong(0);
    }

    /** Waits until a thread stops or ends. */
    public WaitStatus await(int tid) {
        WaitStatus next = pollBriefly(tid);
        if (next.stopped() && next.event() == WaitStatus.EVENT_EXEC) {
            throw DeputyGuard.kill(tid); // the runtime's code never does this, so the owner has changed the code
        }
        return next;
    }

    /** Most stops follow within microseconds, and waking this thread would take longer. */
    private WaitStatus pollBriefly(int tid) {
        long beginNanos = System.nanoTime();
        WaitStatus next = null;
        if (spin.shouldSpin()) {
            spin.begin();
            do {
                next = poll(tid);
            } while (next.tid() == 0 && spin.shouldPollAgain());
        }
        if (next == null || next.tid() == 0) {
            next = waitFor(tid, 0);
        }
        spin.adjust(System.nanoTime() - beginNanos);
        return next;
    }

    /** Polls whether a thread has stopped or ended. If neither has happened, the returned tid is 0. */
    public WaitStatus poll(int tid) {
        return waitFor(tid, WNOHANG);
    }

    /** Waits until any thread that this thread traces stops or ends. */
    public WaitStatus awaitAny() {
        return waitFor(-1, 0);
    }

    /** Reaps a thread that has ended. Any thread of the runtime may do this for any tracer. */
    static void reap(int tid) {
        Kernel.call(Nr.WAIT4, tid, 0, WALL | WNOHANG, 0);
    }

    private static final long WALL = 0x4000_0000L;
    private static final long WNOTHREAD = 0x2000_0000L;
    private static final long WNOHANG = 1;

    private WaitStatus waitFor(int tid, long flags) {
        long got;
        do {
            got = Kernel.call(Nr.WAIT4, tid, status.address(), WALL | WNOTHREAD | flags, 0);
        } while (got == -org.fulcrum.runtime.abi.Errno.EINTR);
        check(got, "wait4(" + tid + ")");
        return new WaitStatus((int) got, status.getInt(0));
    }
}
