package org.fulcrum.runtime.guest.pending;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.abi.SyscallRule;
import org.fulcrum.runtime.abi.SyscallTable;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.state.CallMask;
import org.fulcrum.runtime.linux.state.TimerOverruns;
import org.fulcrum.runtime.linux.trace.Ptrace;
import org.fulcrum.runtime.linux.trace.TracedProcess;

/**
 * Handles calls that a signal or a move interrupts too early: the {@code NotificationLoop} has not yet taken them from
 * the seccomp filter. On a busy machine, a call can wait there for a long time. To the program, such a call has already
 * begun.
 *
 * <p>For example, a program sets a timer and waits for its signal. If the signal handler ran before the waiting call,
 * the program would wait forever. So a signal is held back until the call has been taken. The signal then finds the
 * call waiting or finished.
 *
 * <p>After a move, signals cannot be held back in this way. On the new node, a signal interrupts only calls that
 * certainly wait. Every other call is made after the signal handler, because the program must not see EINTR from a call
 * that never waits. All methods must run on the tracer thread, except {@link #hasHeldSignals} and {@link #restartCode}.
 */
public final class UntakenCalls {
    private final Ptrace ptrace;
    private final Body body;
    private final PendingCalls pendingCalls;
    private final Map<Integer, List<byte[]>> heldSignals = new ConcurrentHashMap<>();

    public UntakenCalls(Body body, PendingCalls pendingCalls) {
        ptrace = body.tracer().ptrace();
        this.body = body;
        this.pendingCalls = pendingCalls;
    }

    /**
     * Holds back a signal that a thread is about to get. The signal must have a handler, and the thread's call must not
     * have been taken yet.
     *
     * @return whether the signal is held back; the thread then continues without the signal and repeats its call
     */
    public boolean holdBack(int hostTid, int signal, byte[] info) {
        Registers r = ptrace.registers(hostTid);
        int nr = (int) r.origRax();
        if (nr < 0
                || r.rax() != -Errno.ERESTARTSYS && r.rax() != -Errno.ERESTARTNOINTR
                || pendingCalls.hadBegun(hostTid)
                || rule(nr, r.arguments()).kind() != SyscallRule.Kind.FORWARD
                || CallMask.isGiven(nr, r.arguments())
                || !isCaught(signal)) {
            return false;
        }
        heldSignals.computeIfAbsent(hostTid, t -> new ArrayList<>()).add(info);
        return true;
    }

    /** Returns whether signals for a thread are held back. Callable from any thread. */
    public boolean hasHeldSignals(int hostTid) {
        return heldSignals.containsKey(hostTid);
    }

    /** Queues the signals that were held back for a thread. Called after the thread's call has been taken. */
    public void queueHeldSignals(int hostTid) {
        List<byte[]> held = Objects.requireNonNullElse(heldSignals.remove(hostTid), List.of());
        for (byte[] info : TimerOverruns.mergeByTimer(held)) {
            body.signals().queue(hostTid, info);
        }
    }

    /**
     * Adds the signals that are held back to the signals that travel with the body. Called when the body is being
     * stopped.
     */
    public void stash() {
        TracedProcess process = body.process();
        heldSignals.forEach((hostTid, infos) -> infos.forEach(info -> process.stash(process.homeTid(hostTid), info)));
        heldSignals.clear();
    }

    private boolean isCaught(int signal) {
        return (ProcFs.statusMask(body.localPid(), "SigCgt") & Signals.bit(signal)) != 0;
    }

    /** Notes that a thread arrived on this node in the middle of a call, which the thread repeats. */
    public void noteCallInProgress(int hostTid, Registers r) {
        if (rule((int) r.origRax(), r.arguments()).kind().raisesNotification()) {
            pendingCalls.noteIfBegun(hostTid, r.rax());
        }
    }

    /** Corrects the restart code, such as ERESTARTSYS, of a thread that is about to get a signal. */
    public void correctBeforeSignal(int hostTid, int signal) {
        Registers r = ptrace.registers(hostTid);
        if (r.origRax() < 0 || !Errno.isRestart(r.rax())) {
            return;
        }
        boolean begun = pendingCalls.hadBegun(hostTid);
        if (begun && isCaught(signal)) {
            pendingCalls.handlerStarted(hostTid);
        }
        correct(hostTid, r, begun && !CallMask.blocksMore(body.process(), hostTid, r));
    }

    /**
     * Corrects the restart code of a thread that was interrupted for a move. On the next node, a signal may be pending
     * for this thread.
     */
    public void correctBeforeMove(int hostTid) {
        correct(hostTid, ptrace.registers(hostTid), pendingCalls.hadBegun(hostTid));
    }

    /**
     * Gives a call the correct restart code. The kernel gives ERESTARTSYS to every call that was waiting in the filter,
     * as if the call had begun (kernel/seccomp.c, seccomp_do_user_notification).
     */
    private void correct(int hostTid, Registers r, boolean begun) {
        int nr = (int) r.origRax();
        long[] arguments = r.arguments();
        if (nr >= 0
                && r.rax() == -Errno.ERESTARTSYS
                && rule(nr, arguments).kind().raisesNotification()) {
            r.rax(-restartCode(nr, arguments, begun));
            ptrace.setRegisters(hostTid, r);
        }
    }

    /**
     * Returns the restart code for a call that was not executed.
     *
     * @param begun whether the call had begun before, for example on another node
     */
    static int restartCode(int nr, long[] arguments, boolean begun) {
        // The mask of a call may block the signal. For a call that had begun, this is checked when the thread stops.
        boolean ends = begun || waitsForDescriptors(nr, arguments) && !CallMask.isGiven(nr, arguments);
        return ends ? rule(nr, arguments).interruptedResult() : Errno.ERESTARTNOINTR;
    }

    private static SyscallRule rule(int nr, long[] arguments) {
        return SyscallTable.builtIn().rule(nr, arguments);
    }

    /** Returns whether a call waits for descriptors. */
    private static boolean waitsForDescriptors(int nr, long[] arguments) {
        return switch (nr) {
            case Nr.POLL -> (int) arguments[2] != 0;
            case Nr.EPOLL_WAIT, Nr.EPOLL_PWAIT -> (int) arguments[3] != 0;
            case Nr.SELECT, Nr.PSELECT6, Nr.PPOLL -> true;
            default -> false;
        };
    }
}
