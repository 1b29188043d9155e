package org.fulcrum.runtime.guest.running;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGSTOP;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.core.tracee.TraceeEffect;
import org.fulcrum.runtime.core.tracee.TraceeEvent;
import org.fulcrum.runtime.core.tracee.TraceeMachine;
import org.fulcrum.runtime.guest.link.ExitReport;
import org.fulcrum.runtime.guest.link.HomeLink;
import org.fulcrum.runtime.guest.pending.MaskedWaits;
import org.fulcrum.runtime.guest.pending.PendingCalls;
import org.fulcrum.runtime.guest.pending.ThreadIds;
import org.fulcrum.runtime.guest.pending.UntakenCalls;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.body.Notifications;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.proc.WaitStatus;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.linux.trace.Ptrace;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.Tracer;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.jspecify.annotations.Nullable;

/**
 * Handles the stops of a running body's threads. Turns each stop into an event for the thread's {@link TraceeMachine},
 * and carries out the effects that the machine returns. All methods must run on the body's tracer thread, unless their
 * comment states otherwise.
 */
public final class BodyTracing implements Tracer.Watcher {
    private final HomeLink home;
    private final ThreadIds threads;
    private final PendingCalls pendingCalls;
    private final Notifications notifications;
    private final BodyUsage usage;
    private final ExitReport exitReport;
    private final Body body;
    private final TracedProcess process;
    private final Ptrace ptrace;
    private final MaskedWaits maskedWaits;
    private final UntakenCalls untakenCalls;
    private final CloneCalls cloneCalls;
    private final Map<Integer, TraceeMachine> machines = new HashMap<>();
    private final Set<Integer> earlyStops = new HashSet<>();

    /** Threads that {@link #interruptRunning} has interrupted, and that have not stopped yet. */
    private final Set<Integer> delayed = new HashSet<>();

    /** The threads that stay stopped while the body is suspended, each with the signal that it will then receive. */
    private final Map<Integer, Integer> suspendedThreads = new HashMap<>();

    private boolean suspended;
    private boolean stopping;
    private @Nullable CompletableFuture<Boolean> allStopped;

    BodyTracing(BodyContext context, MaskedWaits maskedWaits, BodyUsage usage) {
        this.maskedWaits = maskedWaits;
        this.usage = usage;
        home = context.home();
        threads = context.threads();
        pendingCalls = context.pendingCalls();
        notifications = context.notifications();
        exitReport = context.exitReport();
        body = context.body();
        process = body.process();
        ptrace = body.tracer().ptrace();
        untakenCalls = new UntakenCalls(body, pendingCalls);
        cloneCalls = new CloneCalls(process, ptrace, home);
    }

    /**
     * Notes which threads arrived in the middle of a system call. If a signal is pending for such a thread, the signal
     * interrupts this call.
     */
    public void noteCallsInProgress(ProcessImage image) {
        image.threads().stream()
                .filter(ThreadImage::inCall)
                .forEach(t -> untakenCalls.noteCallInProgress(process.hostTid(t.tid()), t.registers()));
    }

    /**
     * Returns whether signals for a thread are held back until the {@link NotificationLoop} has received the thread's
     * system call. Callable from any thread.
     */
    boolean hasHeldSignals(int hostTid) {
        return untakenCalls.hasHeldSignals(hostTid);
    }

    /**
     * Delivers the signals that were held back for a thread. Called after the {@link NotificationLoop} has received the
     * thread's system call.
     */
    void deliverHeldSignals(int hostTid) {
        untakenCalls.queueHeldSignals(hostTid);
    }

    /** Resumes all threads and starts to watch them for stops. */
    public void run() {
        for (int homeTid : process.threads()) {
            machines.put(process.hostTid(homeTid), new TraceeMachine(TraceeMachine.State.RUNNING));
        }
        body.resumeAll();
        body.tracer().watch(this, body.wakePid());
    }

    /** Returns whether the body has started to run and has not ended. */
    boolean isRunning() {
        return !machines.isEmpty();
    }

    /**
     * Stops all threads. The future completes with true when all threads are stopped, or with false if the body has
     * ended.
     */
    public void stop(CompletableFuture<Boolean> done) {
        setSuspended(false);
        stopping = true;
        allStopped = done;
        untakenCalls.stash();
        for (int hostTid : List.copyOf(machines.keySet())) {
            step(hostTid, new TraceeEvent.StopOrdered());
        }
        checkAllStopped();
    }

    /**
     * Interrupts some of the running threads. They continue when the current task of the tracer has ended.
     *
     * @return the tids of all threads on this node
     */
    List<Integer> interruptRunning(IntPredicate selection) {
        machines.forEach((hostTid, machine) -> {
            if (machine.state() == TraceeMachine.State.RUNNING && selection.test(hostTid)) {
                delayed.add(hostTid);
                // The thread will run again, so pendingCalls must not give it the result of a transfer that is cut
                // short.
                sendInterrupt(hostTid);
            }
        });
        return List.copyOf(machines.keySet());
    }

    /** Keeps all threads stopped, or lets them continue. The program gets no signal. A move ends the suspension. */
    public void setSuspended(boolean wanted) {
        if (wanted && !suspended && !stopping) {
            suspended = true;
            List<Integer> unusedThreads = interruptRunning(_ -> true);
        } else if (!wanted && suspended) {
            suspended = false;
            suspendedThreads.forEach(this::resume);
            suspendedThreads.clear();
        }
    }

    /** Of the calls that run on this node, only rt_sigtimedwait(2) ends with EINTR when its thread stops. */
    private void repeatWaitForSignal(int hostTid) {
        Registers r = ptrace.registers(hostTid);
        if (r.origRax() == Nr.RT_SIGTIMEDWAIT && r.rax() == -Errno.EINTR) {
            r.rax(-Errno.ERESTARTNOHAND);
            ptrace.setRegisters(hostTid, r);
        }
    }

    /** Resumes all threads after a cancelled move. */
    public void thaw() {
        stopping = false;
        allStopped = null;
        process.forgetStopRegisters();
        for (int hostTid : List.copyOf(machines.keySet())) {
            step(hostTid, new TraceeEvent.ResumeOrdered());
        }
        body.tracer().watch(this, body.wakePid());
    }

    private void checkAllStopped() {
        CompletableFuture<Boolean> done = allStopped;
        if (done != null && machines.values().stream().allMatch(m -> m.state() == TraceeMachine.State.STOPPED)) {
            body.tracer().unwatch();
            allStopped = null;
            done.complete(!machines.isEmpty());
        }
    }

    @Override
    public void stopped(WaitStatus status) {
        int hostTid = status.tid();
        if (notifications.takeStop(status)) {
            return;
        }
        if (!status.stopped()) {
            threadEnded(status);
            return;
        }
        if (!machines.containsKey(hostTid)) {
            earlyStops.add(hostTid); // the parent's clone event arrives later
            return;
        }
        cloneCalls.restoreInNewThread(hostTid);
        if (delayed.remove(hostTid)) {
            repeatWaitForSignal(hostTid);
        }
        TraceeEvent event = event(status);
        if (event instanceof TraceeEvent.Cloned) {
            registerChild(hostTid);
        }
        if (event instanceof TraceeEvent.Interrupted) {
            WaitStatus nextStop = handleInterruption(hostTid);
            if (nextStop != null) {
                stopped(nextStop);
                return;
            }
        }
        step(hostTid, event);
    }

    /**
     * Handles the interruption of a call that waits with its own signal mask. If the body is being stopped for a move,
     * the thread repeats the call after the move. Otherwise {@link MaskedWaits} delivers the signal that interrupted
     * the call.
     *
     * @return another stop of the thread that occurred meanwhile; null if there was none
     */
    private @Nullable WaitStatus handleInterruption(int hostTid) {
        if (stopping) {
            untakenCalls.correctBeforeMove(hostTid);
            maskedWaits.forget(hostTid);
            return null;
        }
        return maskedWaits.deliverSignal(hostTid);
    }

    private void threadEnded(WaitStatus status) {
        machines.remove(status.tid());
        suspendedThreads.remove(status.tid());
        int homeTid = process.homeTid(status.tid());
        if (homeTid != 0) {
            process.remove(homeTid);
            body.processorMasks().remove(homeTid);
            usage.threadEnded(threads.remove(status.tid()));
            pendingCalls.stopped(status.tid());
        }
        if (homeTid == process.leader()) {
            exitReport.send(status.raw());
        }
        checkAllStopped();
    }

    private TraceeEvent event(WaitStatus status) {
        return switch (status.event()) {
            case WaitStatus.EVENT_SECCOMP -> new TraceeEvent.Cloning(cloneCalls.makesThread(status.tid()));
            case WaitStatus.EVENT_CLONE, WaitStatus.EVENT_FORK, WaitStatus.EVENT_VFORK -> new TraceeEvent.Cloned();
            case WaitStatus.EVENT_STOP ->
                Signals.stopsByDefault(status.signal())
                        ? new TraceeEvent.GroupStopped()
                        : new TraceeEvent.Interrupted();
            case 0 -> plainStop(status);
            default -> new TraceeEvent.OtherStop();
        };
    }

    private TraceeEvent plainStop(WaitStatus status) {
        if (status.syscallStop()) {
            Registers r = ptrace.registers(status.tid());
            return new TraceeEvent.CloneReturned(r.rax() > 0);
        }
        int signal = status.signal();
        byte[] info = ptrace.signalInfo(status.tid());
        if (SignalInfo.hasHiddenCode(info)) {
            info = SignalInfo.restoreCode(info);
            ptrace.setSignalInfo(status.tid(), info);
        }
        if (!stopping && untakenCalls.holdBack(status.tid(), signal, info)) {
            return new TraceeEvent.OtherStop();
        }
        untakenCalls.correctBeforeSignal(status.tid(), signal);
        boolean homeSignal = Signals.stopsByDefault(signal)
                || Signals.dumpsCoreByDefault(signal) && (dumpsCore() || isFirstOfNamespace());
        boolean caught = homeSignal
                && signal != SIGSTOP
                && (ProcFs.statusMask(body.localPid(), "SigCgt") & Signals.bit(signal)) != 0;
        return new TraceeEvent.Signalled(signal, homeSignal && !caught);
    }

    /**
     * Returns whether the process may write a core file. The home node's kernel must write the core file, because the
     * user's debugger expects a core file of that kernel.
     */
    private boolean dumpsCore() {
        return ResourceLimits.allowsCoreDump(body.localPid());
    }

    /**
     * The kernel does not end a traced process with pid 1 for a fault, so the thread would repeat the fault forever.
     */
    private boolean isFirstOfNamespace() {
        return process.leader() == 1;
    }

    private void step(int hostTid, TraceeEvent event) {
        TraceeMachine machine = machines.get(hostTid);
        if (machine == null) {
            return;
        }
        for (TraceeEffect effect : machine.step(event)) {
            carryOut(hostTid, effect);
        }
    }

    private void carryOut(int hostTid, TraceeEffect effect) {
        switch (effect) {
            case TraceeEffect.Resume e -> resume(hostTid, 0);
            case TraceeEffect.Deliver e -> resume(hostTid, e.signal());
            case TraceeEffect.ResumeToReturn e -> ptrace.resumeToSyscall(hostTid);
            case TraceeEffect.Listen e -> ptrace.listen(hostTid);
            case TraceeEffect.Interrupt e -> interrupt(hostTid);
            case TraceeEffect.RewindCall e -> rewind(hostTid);
            case TraceeEffect.AskTid e -> home.requestMirror(process.homeTid(hostTid));
            case TraceeEffect.RewriteClone e -> cloneCalls.rewrite(hostTid, e.tid());
            case TraceeEffect.RestoreArguments e -> cloneCalls.restoreInParent(hostTid);
            case TraceeEffect.UndoClone e -> cloneCalls.undo(hostTid);
            case TraceeEffect.DropMirror e -> home.dropMirror(e.tid());
            case TraceeEffect.StashSignal e -> process.stash(process.homeTid(hostTid), ptrace.signalInfo(hostTid));
            case TraceeEffect.NeedHome e -> home.requests().request(reason(hostTid));
            case TraceeEffect.Stopped e -> {
                pendingCalls.stopped(hostTid);
                checkAllStopped();
            }
        }
    }

    private void resume(int hostTid, int signal) {
        if (suspended) {
            suspendedThreads.put(hostTid, signal);
            return;
        }
        pendingCalls.stopped(hostTid);
        ptrace.resume(hostTid, signal);
    }

    /**
     * Interrupts a thread. Only afterwards may its system call be answered with a restart code, such as ERESTARTSYS.
     */
    void interrupt(int hostTid) {
        sendInterrupt(hostTid);
        pendingCalls.interrupted(hostTid);
    }

    private void sendInterrupt(int hostTid) {
        ptrace.interrupt(hostTid);
        notifications.noteInterrupt(hostTid);
    }

    private String reason(int hostTid) {
        long nr = ptrace.registers(hostTid).origRax();
        if (nr == Nr.FORK || nr == Nr.VFORK) {
            return nr == Nr.FORK ? "fork" : "vfork";
        }
        return nr == Nr.CLONE || nr == Nr.CLONE3 ? "fork (clone)" : "a signal that stops or ends the process";
    }

    private void rewind(int hostTid) {
        Registers r = ptrace.registers(hostTid);
        r.rewind();
        ptrace.setRegisters(hostTid, r);
    }

    /** Repeats the requests for mirrors, because the home node may not have received them. */
    public void repeatMirrorRequests() {
        machines.forEach((hostTid, machine) -> {
            if (machine.state() == TraceeMachine.State.ASKING) {
                home.requestMirror(process.homeTid(hostTid));
            }
        });
    }

    /**
     * Continues the clone call of thread {@code parent} after the home node has answered the request for a mirror.
     *
     * @param mirrorTid tid of the mirror, or a negative errno if the home node could not create one
     */
    public void continueClone(int parent, long mirrorTid) {
        if (!process.threads().contains(parent)) {
            if (mirrorTid > 0) {
                home.dropMirror((int) mirrorTid);
            }
            return;
        }
        step(
                process.hostTid(parent),
                mirrorTid > 0 ? new TraceeEvent.TidGranted((int) mirrorTid) : new TraceeEvent.TidRefused());
    }

    private void registerChild(int parent) {
        int homeTid = cloneCalls.newHomeTid(parent);
        if (homeTid == 0) {
            return;
        }
        int child = (int) ptrace.eventMessage(parent);
        process.add(homeTid, child);
        body.processorMasks().inherit(process.homeTid(parent), homeTid);
        machines.put(child, new TraceeMachine(TraceeMachine.State.RUNNING, stopping));
        cloneCalls.noteNewThread(parent, child);
        threads.add(homeTid, child);
        if (earlyStops.remove(child)) {
            cloneCalls.restoreInNewThread(child);
            step(child, new TraceeEvent.Interrupted());
        }
    }
}
