package org.fulcrum.runtime.linux.body;

import java.util.function.Consumer;
import org.fulcrum.runtime.linux.proc.WaitStatus;

/**
 * The system calls of a body that the runtime must answer. A thread waits in such a call until it gets its answer; only
 * SIGKILL ends the wait. Any thread may answer a call.
 */
public interface Notifications extends AutoCloseable {
    /**
     * A call that waits for its answer.
     *
     * @param id identifies the call in the answer
     * @param tid tid of the calling thread, in this runtime's PID namespace
     * @param arguments the six arguments, which are valid only until the handler returns
     */
    record Call(long id, int tid, int nr, long[] arguments) {}

    /** Sets the handler, which gets one call at a time. Must be called before the body runs. */
    void onCall(Consumer<Call> handler);

    /** Serves the body on the caller's thread, until the body is gone. */
    void serve();

    /** Returns a descriptor that may become readable when a call waits. */
    int fd();

    /** Answers a call with a result, a negative errno or a negative restart code. Returns false if the call is gone. */
    boolean answer(long id, long result);

    /** Lets the kernel of this node execute the call. Returns false if the call is gone. */
    boolean continueCall(long id);

    /**
     * Gives the body a copy of a descriptor, and answers the call with the copy's number. The copy is closed on exec.
     * Only the handler may call this method.
     *
     * @param descriptor the descriptor in this runtime
     * @param number the copy's number in the body
     * @return false if the calling thread is gone, or if its limits do not allow this number
     */
    boolean answerWithDescriptor(long id, int descriptor, int number);

    /**
     * Gives the body a copy of a descriptor while a call waits. Returns the copy's number, or a negative errno. Must
     * run on the tracer thread.
     */
    long addDescriptor(long id, int descriptor);

    /**
     * Handles a stop of a thread if the stop belongs to a call, and returns true then. Must run on the tracer thread.
     */
    default boolean takeStop(WaitStatus stop) {
        return false;
    }

    /**
     * Like {@link #takeStop}, for a thread that is being single-stepped. Waits for the answer; the thread stays
     * stopped.
     */
    default void takeStopInStep(WaitStatus stop) {}

    /** Notes that a thread has got PTRACE_INTERRUPT. Must run on the tracer thread. */
    default void noteInterrupt(int tid) {}

    /** Closes the source of the calls. No thread may be in {@link #serve} at this time. */
    @Override
    void close();
}
