package org.fulcrum.runtime.core.tracee;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.core.tracee.TraceeEffect.AskTid;
import org.fulcrum.runtime.core.tracee.TraceeEffect.Deliver;
import org.fulcrum.runtime.core.tracee.TraceeEffect.DropMirror;
import org.fulcrum.runtime.core.tracee.TraceeEffect.Interrupt;
import org.fulcrum.runtime.core.tracee.TraceeEffect.Listen;
import org.fulcrum.runtime.core.tracee.TraceeEffect.NeedHome;
import org.fulcrum.runtime.core.tracee.TraceeEffect.RestoreArguments;
import org.fulcrum.runtime.core.tracee.TraceeEffect.Resume;
import org.fulcrum.runtime.core.tracee.TraceeEffect.ResumeToReturn;
import org.fulcrum.runtime.core.tracee.TraceeEffect.RewindCall;
import org.fulcrum.runtime.core.tracee.TraceeEffect.RewriteClone;
import org.fulcrum.runtime.core.tracee.TraceeEffect.StashSignal;
import org.fulcrum.runtime.core.tracee.TraceeEffect.Stopped;
import org.fulcrum.runtime.core.tracee.TraceeEffect.UndoClone;
import org.fulcrum.runtime.core.tracee.TraceeEvent.CloneReturned;
import org.fulcrum.runtime.core.tracee.TraceeEvent.Cloned;
import org.fulcrum.runtime.core.tracee.TraceeEvent.Cloning;
import org.fulcrum.runtime.core.tracee.TraceeEvent.GroupStopped;
import org.fulcrum.runtime.core.tracee.TraceeEvent.Interrupted;
import org.fulcrum.runtime.core.tracee.TraceeEvent.OtherStop;
import org.fulcrum.runtime.core.tracee.TraceeEvent.ResumeOrdered;
import org.fulcrum.runtime.core.tracee.TraceeEvent.Signalled;
import org.fulcrum.runtime.core.tracee.TraceeEvent.StopOrdered;
import org.fulcrum.runtime.core.tracee.TraceeEvent.TidGranted;
import org.fulcrum.runtime.core.tracee.TraceeEvent.TidRefused;

/**
 * Decides what happens to one traced thread after each event. If the thread must stop for a move, the tracer requests
 * the next stop before it resumes the thread. The thread then stops again before it executes any instruction. So if a
 * signal has interrupted a system call, the program does not see EINTR before the signal's handler has run. Not
 * synchronised: only the tracer thread may use this class.
 */
public final class TraceeMachine {
    /** The state of the thread. */
    public enum State {
        /** The thread runs or waits in a system call. */
        RUNNING,
        /** The thread is stopped before a clone call until the home node has created the mirror for the new thread. */
        ASKING,
        /** The thread executes the changed clone call. */
        CLONING,
        /** The thread is stopped before an action that is only possible on the home node. */
        HELD,
        /** The thread is stopped together with its thread group (group-stop). */
        GROUP_STOPPED,
        /** The thread is stopped for a move. */
        STOPPED
    }

    private State state;
    private boolean stopping;
    private boolean heldInCall;

    /** Creates the machine of a thread with the given state. */
    public TraceeMachine(State state) {
        this(state, false);
    }

    /**
     * Creates the machine of a thread with the given state.
     *
     * @param state state of the thread
     * @param stopping whether the body is already being stopped for a move
     */
    public TraceeMachine(State state, boolean stopping) {
        this.state = state;
        this.stopping = stopping;
    }

    /** Returns the state of the thread. */
    public State state() {
        return state;
    }

    /** Handles an event. Returns the actions that the tracer must carry out, in this order. */
    public List<TraceeEffect> step(TraceeEvent event) {
        return switch (event) {
            case Interrupted e -> interrupted();
            case GroupStopped e -> groupStopped();
            case Cloning e -> cloning(e.isThread());
            case TidGranted e -> granted(e.tid());
            case TidRefused e -> refused();
            case Cloned e -> List.of(new ResumeToReturn());
            case CloneReturned e -> cloneReturned(e.threadCreated());
            case Signalled e -> signalled(e);
            case OtherStop e -> stopping ? List.of(new Interrupt(), new Resume()) : List.of(new Resume());
            case StopOrdered e -> stopOrdered();
            case ResumeOrdered e -> resumeOrdered();
        };
    }

    private List<TraceeEffect> interrupted() {
        if (stopping) {
            state = State.STOPPED;
            return List.of(new Stopped());
        }
        state = State.RUNNING;
        return List.of(new Resume());
    }

    private List<TraceeEffect> groupStopped() {
        if (stopping) {
            state = State.STOPPED;
            return List.of(new Stopped());
        }
        state = State.GROUP_STOPPED;
        return List.of(new Listen());
    }

    private List<TraceeEffect> cloning(boolean thread) {
        if (stopping) {
            return rewindAndStop();
        }
        state = thread ? State.ASKING : State.HELD;
        heldInCall = true;
        return List.of(thread ? new AskTid() : new NeedHome());
    }

    /**
     * Sets the thread back to the point before its system call, which has not begun. The interrupt then stops the
     * thread there.
     */
    private List<TraceeEffect> rewindAndStop() {
        state = State.RUNNING;
        return List.of(new RewindCall(), new Interrupt(), new Resume());
    }

    private List<TraceeEffect> granted(int tid) {
        if (state != State.ASKING) {
            return List.of(new DropMirror(tid));
        }
        state = State.CLONING;
        return List.of(new RewriteClone(tid), new ResumeToReturn());
    }

    private List<TraceeEffect> refused() {
        if (state != State.ASKING) {
            return List.of();
        }
        state = State.HELD;
        return List.of(new NeedHome());
    }

    private List<TraceeEffect> cloneReturned(boolean made) {
        state = State.RUNNING;
        List<TraceeEffect> effects = new ArrayList<>();
        effects.add(new RestoreArguments());
        if (!made) {
            effects.add(new UndoClone());
        }
        if (stopping) {
            effects.add(new Interrupt());
        }
        effects.add(new Resume());
        return effects;
    }

    private List<TraceeEffect> signalled(Signalled e) {
        if (stopping) {
            return List.of(new StashSignal(), new Interrupt(), new Resume());
        }
        if (e.needsHome()) {
            state = State.HELD;
            heldInCall = false;
            return List.of(new StashSignal(), new NeedHome());
        }
        return List.of(new Deliver(e.signal()));
    }

    private List<TraceeEffect> stopOrdered() {
        stopping = true;
        return switch (state) {
            case RUNNING, CLONING, GROUP_STOPPED -> List.of(new Interrupt());
            case ASKING -> rewindAndStop();
            case HELD -> heldInCall ? rewindAndStop() : List.of(new Interrupt(), new Resume());
            case STOPPED -> List.of(new Stopped());
        };
    }

    private List<TraceeEffect> resumeOrdered() {
        stopping = false;
        if (state != State.STOPPED) {
            return List.of(); // the thread never stopped; an interrupt that is still pending is ignored
        }
        state = State.RUNNING;
        return List.of(new Resume());
    }
}
