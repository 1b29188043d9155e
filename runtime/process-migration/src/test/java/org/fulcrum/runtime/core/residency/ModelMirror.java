package org.fulcrum.runtime.core.residency;

import org.fulcrum.runtime.core.residency.World.Original;

/** The deputy's thread that executes calls, and its latest result. Both still exist after the runtime has died. */
final class ModelMirror {
    private final World world;
    private final ModelWires wires;
    private int callSequence;
    private int callNumber;
    private boolean isDone;
    private boolean isResultSent;

    ModelMirror(World world) {
        this.world = world;
        wires = world.wires;
    }

    void reset() {
        callSequence = 0;
        isDone = false;
        isResultSent = false;
    }

    /** Marks the result as sent. A new loop sends a result only if the host repeats the call or the result is new. */
    void markResultSent() {
        isResultSent = true;
    }

    /** Receives a call. If the host repeats the latest call, the connection is new, and the result is sent again. */
    void receiveCall(int sequence, int newCallNumber) {
        if (sequence != callSequence) {
            callSequence = sequence;
            callNumber = newCallNumber;
            isDone = false;
        }
        isResultSent = false;
    }

    /** Cancels the call if it has not been executed yet. */
    void cancelCall(int link) {
        if (callSequence != 0 && !isDone) {
            wires.send(link, ModelWires.HOME, ModelWires.frame(Frame.CALL_RESULT, 1, callSequence));
            callSequence = 0;
        }
    }

    /** Sends the result if it has not been sent yet. Returns whether it was sent. */
    boolean sendResult(int link) {
        if (!isDone || isResultSent) {
            return false;
        }
        isResultSent = true;
        wires.send(link, ModelWires.HOME, ModelWires.frame(Frame.CALL_RESULT, 0, callSequence));
        return true;
    }

    /** Executes the call. This is possible without a runtime. */
    boolean executeCall() {
        if (callSequence == 0 || isDone || world.original != Original.DEPUTY) {
            return false;
        }
        isDone = true;
        isResultSent = false;
        world.executeCall(callNumber);
        return true;
    }

    /** Prepares the mirror for a new runtime, which takes over the deputy. A call that is not done is cancelled. */
    void recover() {
        callSequence = isDone ? callSequence : 0;
        isResultSent = true;
    }
}
