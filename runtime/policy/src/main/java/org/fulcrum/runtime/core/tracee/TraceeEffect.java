package org.fulcrum.runtime.core.tracee;

/** An action that the tracer must carry out on a traced thread. */
public sealed interface TraceeEffect {
    /** Let the thread run. */
    record Resume() implements TraceeEffect {}

    /** Let the thread run and deliver the signal for which it stopped. */
    record Deliver(int signal) implements TraceeEffect {}

    /** Leave the thread stopped, but let it resume together with its thread group (PTRACE_LISTEN). */
    record Listen() implements TraceeEffect {}

    /**
     * Ask the thread to stop (PTRACE_INTERRUPT). This must be repeated after any other stop, because such a stop
     * cancels the request.
     */
    record Interrupt() implements TraceeEffect {}

    /** Set the thread back to the point before its current system call. */
    record RewindCall() implements TraceeEffect {}

    /**
     * Ask the home node to create a mirror, which is the deputy's thread for the new thread. The new thread gets the
     * tid of its mirror.
     */
    record AskTid() implements TraceeEffect {}

    /** Change the thread's system call into a clone3 call that gives the new thread this tid. */
    record RewriteClone(int tid) implements TraceeEffect {}

    /** Restore the original arguments of the thread's system call. */
    record RestoreArguments() implements TraceeEffect {}

    /** Let the thread run until its system call returns. */
    record ResumeToReturn() implements TraceeEffect {}

    /** Ask the home node to end the new mirror, because the changed call created no thread. */
    record UndoClone() implements TraceeEffect {}

    /** Ask the home node to end a mirror that was created too late. */
    record DropMirror(int tid) implements TraceeEffect {}

    /**
     * Store the signal for which the thread stopped. The signal is queued again on the node to which the program moves.
     */
    record StashSignal() implements TraceeEffect {}

    /** Ask for a move to the home node, because only there can the program continue. */
    record NeedHome() implements TraceeEffect {}

    /** Report that the thread is stopped and its state can be captured. */
    record Stopped() implements TraceeEffect {}
}
