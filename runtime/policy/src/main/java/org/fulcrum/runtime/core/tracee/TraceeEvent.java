package org.fulcrum.runtime.core.tracee;

/** An event of a traced thread. */
public sealed interface TraceeEvent {
    /** The thread stopped because of PTRACE_INTERRUPT, or for the first time. */
    record Interrupted() implements TraceeEvent {}

    /** The thread stopped together with its thread group (group-stop). */
    record GroupStopped() implements TraceeEvent {}

    /** The thread is about to create a new thread if {@code isThread} is true, and a new process otherwise. */
    record Cloning(boolean isThread) implements TraceeEvent {}

    /** The home node has created the mirror for the new thread. */
    record TidGranted(int tid) implements TraceeEvent {}

    /** The home node could not create the mirror for the new thread. */
    record TidRefused() implements TraceeEvent {}

    /** The kernel has created the new thread, but the clone call has not returned yet. */
    record Cloned() implements TraceeEvent {}

    /** The changed clone call returns. If {@code threadCreated} is true, there is a new thread. */
    record CloneReturned(boolean threadCreated) implements TraceeEvent {}

    /**
     * A signal is about to be delivered to the thread.
     *
     * @param signal number of the signal
     * @param needsHome whether the process must be at home for this signal, because the signal would stop the process
     *     or end it with a core file
     */
    record Signalled(int signal, boolean needsHome) implements TraceeEvent {}

    /** The thread stopped for another reason, which needs no action. */
    record OtherStop() implements TraceeEvent {}

    /** The body must stop, because a move begins. */
    record StopOrdered() implements TraceeEvent {}

    /** The body must resume, because the move was cancelled. */
    record ResumeOrdered() implements TraceeEvent {}
}
