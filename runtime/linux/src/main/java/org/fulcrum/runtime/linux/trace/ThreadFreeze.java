package org.fulcrum.runtime.linux.trace;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGTRAP;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.WaitStatus;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;

/** Attaches to the threads of a process and stops them. Confined to the tracer thread. */
final class ThreadFreeze {
    /** Timeout for the tracer of an earlier move to end, in nanoseconds. */
    private static final long FORMER_TRACER_TIMEOUT_NANOS = 2_000_000_000L;

    private static final long FORMER_TRACER_POLL_INTERVAL_NANOS = 1_000_000;

    /**
     * Time after which another tracer counts as a debugger, in nanoseconds. An earlier tracer that is just ending may
     * look like a debugger for a shorter time.
     */
    private static final long DEBUGGER_AFTER_NANOS = 100_000_000;

    /**
     * Timeout for a thread to stop, in nanoseconds. A thread that needs longer is in a sleep that nothing interrupts.
     */
    private static final long STOP_TIMEOUT_NANOS = 10_000_000_000L;

    /** Time for which to poll without sleeping, in nanoseconds. Most threads stop within it. */
    private static final long STOP_SPIN_NANOS = 20_000;

    private static final long STOP_POLL_INTERVAL_NANOS = 20_000;

    /**
     * Max number of threads that stop at the same time. Until its stop is handled, a thread's call may be cut short.
     */
    private static final int MAX_STOPPING = 32;

    private static final long BRIEF_RUN_NANOS = 20_000;
    private static final int MAX_STOPS_IN_BRIEF_RUN = 4;

    private final Ptrace ptrace;
    private final int pid;
    private final Stash stash;

    /** Receives signals that were about to be delivered. */
    @FunctionalInterface
    interface Stash {
        /** Receives a signal that was caught before its delivery to a thread, with its siginfo. */
        void add(int tid, byte[] info);
    }

    /** Creates an instance for the threads of process {@code pid}. */
    ThreadFreeze(Ptrace ptrace, int pid, Stash stash) {
        this.ptrace = ptrace;
        this.pid = pid;
        this.stash = stash;
    }

    /**
     * Attaches to threads and stops them together. {@code stopped} receives each thread that has not ended, also if
     * another thread makes this method fail.
     */
    void seizeAll(List<Integer> tids, long options, IntConsumer stopped) {
        Deque<Integer> stopping = new ArrayDeque<>();
        try {
            for (int tid : tids) {
                if (requestStop(tid, options)) {
                    stopping.add(tid);
                }
                if (stopping.size() == MAX_STOPPING) {
                    awaitStops(stopping, stopped);
                }
            }
        } finally {
            awaitStops(stopping, stopped);
        }
    }

    private void awaitStops(Deque<Integer> stopping, IntConsumer stopped) {
        long startNanos = System.nanoTime();
        KernelException failure = null;
        while (!stopping.isEmpty()) {
            int tid = stopping.removeLast(); // the end of the first thread is reported last
            try {
                if (awaitStop(tid, startNanos)) {
                    stopped.accept(tid);
                }
            } catch (KernelException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Attaches to a thread and asks it to stop. Returns false if the thread has ended. */
    private boolean requestStop(int tid, long options) {
        long startNanos = System.nanoTime();
        long attached = ptrace.seize(tid, options);
        // EPERM means that the thread has a tracer or is just ending. The kernel has already attached this tracer to
        // threads that were created in the meantime.
        while (Kernel.failed(attached) && Kernel.failed(ptrace.interrupt(tid))) {
            if (ProcFs.state(tid).map(s -> s == 'Z' || s == 'X').orElse(true)) {
                return false;
            }
            long waited = System.nanoTime() - startNanos;
            if (waited > FORMER_TRACER_TIMEOUT_NANOS || waited > DEBUGGER_AFTER_NANOS && hasForeignTracer(tid)) {
                Kernel.check(attached, "attaching to thread " + tid + " (is a debugger attached?)");
            }
            LockSupport.parkNanos(FORMER_TRACER_POLL_INTERVAL_NANOS);
            attached = ptrace.seize(tid, options);
        }
        if (!Kernel.failed(attached)) {
            ptrace.interrupt(tid);
        }
        return true;
    }

    /**
     * Returns whether another process traces a thread. TracerPid is the thread id of the tracer. If that tracer is just
     * ending, its process id may read 0.
     */
    private static boolean hasForeignTracer(int tid) {
        String self = Long.toString(ProcessHandle.current().pid());
        return ProcFs.status(tid, "TracerPid")
                .flatMap(tracer -> ProcFs.status(Integer.parseInt(tracer), "Tgid"))
                .map(process -> !process.equals(self) && !process.equals("0"))
                .orElse(false);
    }

    /** Stops a thread that this tracer is attached to. Returns false if the thread has ended instead. */
    private boolean stop(int tid) {
        ptrace.interrupt(tid);
        return awaitStop(tid);
    }

    /** Lets a stopped thread run for a moment, and stops it again. Returns false if the thread has ended instead. */
    boolean runBriefly(int tid) {
        ptrace.resume(tid, 0);
        LockSupport.parkNanos(BRIEF_RUN_NANOS);
        // With a fast timer, a signal stops the thread before its first instruction, and does so at each try.
        for (int i = 0; i < MAX_STOPS_IN_BRIEF_RUN; i++) {
            WaitStatus status = ptrace.poll(tid);
            if (status.tid() == 0) {
                break;
            }
            if (!status.stopped() || status.event() == WaitStatus.EVENT_STOP) {
                return status.stopped();
            }
            resumeAfterOtherStop(tid, status);
            LockSupport.parkNanos(BRIEF_RUN_NANOS);
        }
        return stop(tid);
    }

    /** Waits until a thread has stopped, after a request to stop. Returns false if the thread has ended instead. */
    boolean awaitStop(int tid) {
        return awaitStop(tid, System.nanoTime());
    }

    private boolean awaitStop(int tid, long startNanos) {
        while (true) {
            WaitStatus status = awaitStatus(tid, startNanos);
            if (!status.stopped() || status.event() == WaitStatus.EVENT_STOP) {
                return status.stopped();
            }
            resumeAfterOtherStop(tid, status);
            ptrace.interrupt(tid); // any other stop has cancelled the pending interrupt
        }
    }

    /** Resumes a thread that has stopped for a signal or for a new thread or child. */
    private void resumeAfterOtherStop(int tid, WaitStatus status) {
        if (status.isCloneStop()) {
            releaseChild((int) ptrace.eventMessage(tid));
        }
        if (status.event() == 0 && status.signal() != SIGTRAP) {
            stash.add(tid, ptrace.signalInfo(tid));
        }
        ptrace.resume(tid, 0);
    }

    /**
     * Waits until a thread stops or ends. Times out after 10 s, because a thread may be in an uninterruptible sleep.
     * For example, it may wait for a file server that is gone. Such a thread must not block a move for ever.
     */
    private WaitStatus awaitStatus(int tid, long startNanos) {
        WaitStatus status = ptrace.poll(tid);
        while (status.tid() == 0) {
            long waited = System.nanoTime() - startNanos;
            if (waited > STOP_TIMEOUT_NANOS) {
                throw new KernelException(
                        "thread " + tid + " of process " + pid + " does not stop: it is "
                                + ProcFs.state(tid).map(s -> "in state " + s).orElse("gone"),
                        Errno.EAGAIN);
            }
            if (waited < STOP_SPIN_NANOS) {
                Thread.onSpinWait();
            } else {
                LockSupport.parkNanos(STOP_POLL_INTERVAL_NANOS);
            }
            status = ptrace.poll(tid);
        }
        return status;
    }

    /**
     * Releases a child process that a stopping thread has just created. The kernel attaches this tracer to the child
     * too (ptrace(2), PTRACE_O_TRACEVFORK). If the child stayed stopped, its parent would wait for it uninterruptibly.
     */
    private void releaseChild(int child) {
        if (!ProcFs.threads(pid).contains(child)
                && awaitStatus(child, System.nanoTime()).stopped()) {
            ptrace.detach(child);
        }
    }
}
