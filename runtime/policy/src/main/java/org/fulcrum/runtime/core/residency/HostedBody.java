package org.fulcrum.runtime.core.residency;

/**
 * The state of a body on its host. Decides whether the body may run, which orders are valid and when the body ends.
 * Thread-safe: each decision is atomic.
 *
 * <p>The home node sends its orders over a stream, called the <em>line</em>. The first line has number 0. If the home
 * node's runtime is restarted, it opens a new line and uses its clock as the number. The line with the highest number
 * is valid, even if lines arrive in a different order. Orders from older lines are ignored, because the runtime that
 * sent them is dead. The new runtime reads the state of the process from its journal and sends new orders.
 */
public final class HostedBody {
    /** The state of the body. */
    public enum State {
        /** The body is being built. */
        BUILDING,
        /** The body is complete but does not run yet, because the home node has not committed the move. */
        READY,
        /** The body runs. */
        RUNNING,
        /** The body is frozen for a move, or will be frozen next. */
        FROZEN,
        /** The body has ended. */
        ENDED
    }

    /** The effect on the body when a line to its home node breaks. */
    public enum AfterBreak {
        /** The body ends. The home node never learned that the body runs, so it cannot have committed the move. */
        END,
        /** The body waits for its home node, because it may be the only live copy of the process. */
        WAIT,
        /** Nothing happens, because the line was an older one or the body has ended. */
        NOTHING
    }

    private static final long NO_LINE = Long.MIN_VALUE;

    private volatile State state = State.BUILDING;
    private long line;
    private boolean connected = true;
    private int stopCount;

    /** Returns the state of the body. */
    public State state() {
        return state;
    }

    /** Returns whether the body is complete on this node and has not ended. */
    public boolean isComplete() {
        State now = state;
        return now != State.BUILDING && now != State.ENDED;
    }

    /** Returns whether the body is frozen for a move, or will be frozen next. */
    public boolean isFrozen() {
        return state == State.FROZEN;
    }

    /** Returns whether orders from a line are valid. */
    public synchronized boolean acceptsOrdersFrom(long fromLine) {
        return state != State.ENDED && fromLine == line;
    }

    /** Marks the body as complete. Returns false if the body has ended in the meantime. */
    public boolean markBuilt() {
        return changeState(State.BUILDING, State.READY);
    }

    /** Lets the body run, by order of the home node. Returns false if the body is not ready to run. */
    public boolean run() {
        return changeState(State.READY, State.RUNNING);
    }

    /**
     * Marks the body as frozen, by order of the home node. The mark is valid at once, even if some threads still run.
     * Returns false if the order is not valid.
     */
    public synchronized boolean stop(long fromLine) {
        boolean isValid =
                acceptsOrdersFrom(fromLine) && (state == State.FROZEN || changeState(State.RUNNING, State.FROZEN));
        stopCount += isValid ? 1 : 0;
        return isValid;
    }

    /**
     * Returns how often the body was ordered to stop. The caller reads this number when an order to resume arrives, and
     * passes it to {@link #thaw}.
     */
    public synchronized int stopCount() {
        return stopCount;
    }

    /**
     * Resumes the body after its move was cancelled. Does nothing if the body has been stopped again in the meantime.
     *
     * @param stopsBefore the value of {@link #stopCount()} when the order to resume arrived
     */
    public synchronized void thaw(int stopsBefore) {
        if (stopsBefore == stopCount) {
            changeState(State.FROZEN, State.RUNNING);
        }
    }

    private synchronized boolean changeState(State from, State to) {
        boolean isPossible = state == from;
        if (isPossible) {
            state = to;
        }
        return isPossible;
    }

    /**
     * Attaches the body to a new line after the runtime of the home node was restarted. Returns false if the line is
     * not newer than the current one, or if the body neither runs nor is frozen.
     */
    public synchronized boolean reattach(long newLine) {
        if (newLine <= line || state != State.RUNNING && state != State.FROZEN) {
            return false;
        }
        line = newLine;
        connected = true;
        return true;
    }

    /**
     * Gives the frozen body to another home node. All lines of the former home become invalid. The clock of the new
     * home has no relation to their numbers, so its first line may have any number.
     *
     * @param stopsAtOffer the value of {@link #stopCount()} when the former home offered the body
     * @return false if the body has resumed or ended since the offer
     */
    public synchronized boolean changeHome(int stopsAtOffer) {
        if (state != State.FROZEN || stopsAtOffer != stopCount) {
            return false;
        }
        line = NO_LINE;
        connected = false;
        return true;
    }

    /** Handles a broken line. Returns what happens to the body. */
    public synchronized AfterBreak lineBroke(long brokenLine) {
        if (!acceptsOrdersFrom(brokenLine)) {
            return AfterBreak.NOTHING;
        }
        connected = false;
        return state == State.RUNNING || state == State.FROZEN ? AfterBreak.WAIT : AfterBreak.END;
    }

    /**
     * Ends the body if the home node did not reconnect in time after a line broke. Returns whether the body ends now.
     * After that, no home node can attach to the body.
     */
    public synchronized boolean endIfDisconnected(long brokenLine) {
        return !connected && acceptsOrdersFrom(brokenLine) && end();
    }

    /** Ends the body. Returns false if the body has already ended. */
    public synchronized boolean end() {
        boolean first = state != State.ENDED;
        state = State.ENDED;
        return first;
    }
}
