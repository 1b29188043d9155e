package org.fulcrum.runtime.linux.state;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.StoppedCalls;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.Vdso;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.jspecify.annotations.Nullable;

/**
 * State with which the stopped threads of a process at home resume: registers, signal mask and vector state. Confined
 * to the tracer thread.
 */
public final class ResumeState {
    private record State(Registers registers, long mask, byte @Nullable [] extended) {}

    private final Map<Integer, State> states = new TreeMap<>();

    private ResumeState() {}

    /** Returns the registers, signal masks and vector states that an image contains. */
    public static ResumeState of(ProcessImage image) {
        ResumeState result = new ResumeState();
        for (ThreadImage t : image.threads()) {
            result.states.put(t.tid(), new State(t.registers(), t.signalMask(), t.extendedState()));
        }
        return result;
    }

    /**
     * Returns the current registers of the threads, with the signal masks and vector states of {@code threads}. An
     * interrupted call keeps the kernel's restart code, so the kernel restarts it.
     */
    public static ResumeState ofCurrentRegisters(TracedProcess process, Iterable<ThreadImage> threads) {
        ResumeState result = new ResumeState();
        for (ThreadImage t : threads) {
            result.states.put(
                    t.tid(), new State(registersToRepeatCall(process, t.tid()), t.signalMask(), t.extendedState()));
        }
        return result;
    }

    /** Replaces the registers with which a thread resumes by those of {@code t}. */
    public void replaceRegisters(ThreadImage t) {
        states.computeIfPresent(t.tid(), (tid, state) -> new State(t.registers(), state.mask(), state.extended()));
    }

    /**
     * Prepares the threads of a process that was only stopped. If the stop has ended a call with EINTR, its thread will
     * make the call again. The threads stay stopped.
     */
    public static void repeatInterruptedCalls(TracedProcess process) {
        for (int tid : process.threads()) {
            if (StoppedCalls.endedByTracer(process.stopRegisters(tid))) {
                process.ptrace().setRegisters(process.hostTid(tid), registersToRepeatCall(process, tid));
            }
        }
    }

    /**
     * Lets waits that the kernel does not continue, such as epoll_wait(2), resume with their remaining timeouts.
     *
     * @param image contains the waits with their remaining timeouts
     */
    public void shortenWaits(TracedProcess process, ProcessImage image) {
        for (ThreadImage t : image.threads()) {
            Registers stopped = process.stopRegisters(t.tid());
            if (StoppedCalls.endedByTracer(stopped)
                    && !Arrays.equals(stopped.arguments(), t.registers().arguments())) {
                replaceRegisters(t);
            }
        }
    }

    /** Returns registers with which the kernel repeats a thread's call, unless a signal ends the call. */
    private static Registers registersToRepeatCall(TracedProcess process, int tid) {
        Registers r = process.stopRegisters(tid).copy();
        boolean isInterrupted = r.origRax() >= 0 && (Errno.isRestart(r.rax()) || StoppedCalls.endedByTracer(r));
        if (isInterrupted && CallMask.blocksMore(process, process.hostTid(tid), r)) {
            r.rewind(); // the thread resumes with its own mask, whose signals must not end the call
        } else if (StoppedCalls.endedByTracer(r)) {
            r.rax(-Errno.ERESTARTNOHAND);
        }
        return r;
    }

    /**
     * Returns the state for a process whose runtime ended during a move. Threads that the ended runtime had parked, in
     * the vdso or in its own memory in the process, resume with their recorded state. Other threads have continued the
     * program and keep their current state. If such a thread has the temporary mask {@link Injection#HELD_THREAD_MASK},
     * it gets its recorded mask back.
     *
     * @param undo the image that the ended runtime recorded
     */
    public static ResumeState afterCrash(TracedProcess process, ProcessImage undo) {
        ResumeState recorded = of(undo);
        ResumeState result = new ResumeState();
        Vdso vdso = process.vdso();
        for (int tid : process.threads()) {
            State saved = recorded.states.get(tid);
            if (saved != null && process.isInWaitingLoop(tid, vdso, undo.scratchBase(), undo.scratchSlots())) {
                result.states.put(tid, saved);
            } else {
                long mask = process.ptrace().signalMask(process.hostTid(tid));
                long ownMask = saved != null && mask == Injection.HELD_THREAD_MASK ? saved.mask() : mask;
                result.states.put(tid, new State(registersToRepeatCall(process, tid), ownMask, null));
            }
        }
        return result;
    }

    /**
     * Writes registers, signal masks and vector states into the threads, which stay stopped.
     * {@link TracedProcess#enterWaitingLoop} must have been called before.
     */
    public void apply(TracedProcess process) {
        process.prepareCallRestarts();
        for (int tid : process.threads()) {
            State state = states.get(tid);
            if (state == null) {
                throw new IllegalStateException("thread " + tid + " has no saved state to resume with");
            }
            int hostTid = process.hostTid(tid);
            if (state.extended() != null) {
                process.ptrace().setExtendedState(hostTid, state.extended());
            }
            // Keep this order. If the runtime ends between these steps, a thread that runs executes the program, and
            // afterCrash() restores its mask.
            process.ptrace().setSignalMask(hostTid, Injection.HELD_THREAD_MASK);
            process.ptrace().setRegisters(hostTid, state.registers());
            process.ptrace().setSignalMask(hostTid, state.mask());
        }
        process.vdso().erase();
    }
}
