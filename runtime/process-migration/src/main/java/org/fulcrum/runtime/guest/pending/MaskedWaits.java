package org.fulcrum.runtime.guest.pending;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.proc.WaitStatus;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.Ptrace;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.jspecify.annotations.Nullable;

/**
 * Handles calls that wait with their own signal mask, such as ppoll(2). While the home node executes such a call, the
 * thread on this node keeps its usual mask. A signal that only the call's mask admits therefore stays in the queue.
 *
 * <p>When such a signal has interrupted the call, the thread makes a native ppoll(2) without descriptors, under the
 * call's mask. The kernel finds the signal and delivers it under this mask. After the handler, the kernel restores the
 * thread's usual mask (kernel/signal.c, set_user_sigmask; fs/select.c, do_poll). To the program, this looks like its
 * own call. All methods must run on the tracer thread, except {@link #interrupted}.
 */
public final class MaskedWaits {
    private static final int SIGSET_BYTES = 8;
    private static final int TIMESPEC_BYTES = 16;
    private static final long ALL_SIGNALS = -1;

    private final TracedProcess process;
    private final Ptrace ptrace;
    private final Map<Integer, Long> interrupted = new ConcurrentHashMap<>();

    /** Creates the handling for one process. */
    public MaskedWaits(TracedProcess process) {
        this.process = process;
        ptrace = process.ptrace();
    }

    /**
     * Notes a call that will be answered with a restart code, such as ERESTARTNOHAND. Ignores calls without their own
     * signal mask. Callable from any thread.
     */
    public void interrupted(PendingCall call) {
        Long mask = call.mask();
        if (mask != null) {
            interrupted.put(call.hostTid(), mask);
        }
    }

    /** Forgets an interrupted call. The thread then repeats the call, even if a signal is pending. */
    public void forget(int hostTid) {
        interrupted.remove(hostTid);
    }

    /**
     * Handles the stop of an interrupted thread. If a signal interrupted a call with its own mask, delivers this
     * signal.
     *
     * @return another stop of the thread that occurred meanwhile and needs the usual handling; null if there was none
     */
    public @Nullable WaitStatus deliverSignal(int hostTid) {
        Long mask = interrupted.remove(hostTid);
        Registers program = mask == null ? null : ptrace.registers(hostTid);
        if (mask == null || program == null || !isInterrupted(program)) {
            return null;
        }
        long usualMask = ptrace.signalMask(hostTid);
        WaitStatus status = executePoll(hostTid, program, mask, usualMask);
        if (!status.stopped()) {
            return status;
        }
        boolean returned = status.syscallStop();
        if (!returned
                || ptrace.registers(hostTid).rax() != -Errno.ERESTARTNOHAND
                || !admitsPendingSignal(hostTid, mask)) {
            program.rewind(); // the signal went to another thread or must wait: repeat the call
        }
        ptrace.setRegisters(hostTid, program);
        if (!returned) {
            ptrace.setSignalMask(hostTid, usualMask);
        }
        return returned ? null : status;
    }

    private static boolean isInterrupted(Registers r) {
        return r.origRax() >= 0 && (Errno.isRestart(r.rax()) || r.rax() == -Errno.EINTR);
    }

    private static boolean admitsPendingSignal(int hostTid, long mask) {
        return (ProcFs.pendingSignalMask(hostTid) & ~mask) != 0;
    }

    /**
     * Makes a thread execute ppoll(2) without descriptors. All signals are blocked until the thread is in this call.
     * Otherwise the kernel would first deliver signals that the thread's usual mask admits.
     */
    private WaitStatus executePoll(int hostTid, Registers program, long mask, long usualMask) {
        Injection.Payload payload = process.injection().new Payload();
        long maskAddress = payload.add(ByteBuffer.allocate(SIGSET_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(mask)
                .array());
        long noTime = payload.reserve(TIMESPEC_BYTES);
        payload.write();
        Registers r = program.copy();
        r.rip(process.injection().scratch() + ParasiteLayout.INJECTION_POINT);
        r.rax(Nr.PPOLL);
        r.origRax(-1);
        long[] arguments = {0, 0, noTime, maskAddress, SIGSET_BYTES};
        for (int i = 0; i < arguments.length; i++) {
            r.argument(i, arguments[i]);
        }
        ptrace.setSignalMask(hostTid, ALL_SIGNALS);
        ptrace.setRegisters(hostTid, r);
        WaitStatus status;
        do {
            ptrace.resume(hostTid, 0);
            status = ptrace.await(hostTid);
        } while (status.stopped()
                && status.event() == WaitStatus.EVENT_STOP
                && !Signals.stopsByDefault(status.signal())); // the thread had been interrupted twice
        if (status.stopped() && status.event() == WaitStatus.EVENT_SECCOMP) {
            ptrace.setSignalMask(hostTid, usualMask);
            ptrace.resumeToSyscall(hostTid);
            status = ptrace.await(hostTid);
        }
        return status;
    }
}
