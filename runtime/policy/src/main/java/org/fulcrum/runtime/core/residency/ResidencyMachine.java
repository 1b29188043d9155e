package org.fulcrum.runtime.core.residency;

import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The residency of one process, as stored on its home node: where the live copy of the process is, and whether it
 * moves. Not synchronised.
 *
 * <p>The epoch is the number of the live copy and rises with each committed move. The home node accepts no system calls
 * from copies with an older epoch. So there is never a second live copy.
 *
 * <p>Each move begins with {@link #beginMove}, is committed with {@link #commit} if it succeeds, and ends with
 * {@link #endMove}. During a move, no other move can begin, and unrequested messages from the host are stored.
 */
public final class ResidencyMachine {
    /** The state of the process. */
    public enum State {
        /** The process runs on its home node. */
        AT_HOME,
        /** The process is moving from its home node to another node. */
        DEPARTING,
        /** The process runs on another node. */
        AWAY,
        /** The process is moving from its host to another host. */
        MOVING_ON,
        /** The process is moving from its host to its home node. */
        RETURNING,
        /** The process is away, and a restarted runtime has not reached its host yet, or its job is moving. */
        RECONNECTING,
        /** The only live copy of the process is lost. */
        LOST,
        /** The process has ended. */
        ENDED;

        /** Returns whether the process is leaving a node. */
        public boolean isMoving() {
            return this == DEPARTING || this == MOVING_ON || this == RETURNING;
        }

        /** Returns whether the process has a body, or is about to get one. */
        public boolean needsHost() {
            return isMoving() || this == AWAY || this == RECONNECTING;
        }
    }

    /** Unrequested messages about the live copy and its host. */
    public enum HostMessage {
        /** The stream to the host is broken. */
        STREAM_BROKEN,
        /** The body has ended on the host. */
        BODY_ENDED,
        /** The program must return to its home node. */
        NEEDS_HOME
    }

    /** Thrown when an order is not possible in the current state. */
    public static sealed class OrderRefusedException extends Exception permits AlreadyThereException {
        private static final long serialVersionUID = 1L;

        OrderRefusedException(String message) {
            super(message, null, false, false); // this is a normal answer, so it needs no stack trace
        }
    }

    /** Thrown when a process is ordered to move to the node where it already is. */
    public static final class AlreadyThereException extends OrderRefusedException {
        private static final long serialVersionUID = 1L;

        AlreadyThereException(String node) {
            super("it is on " + node + " already");
        }
    }

    private final String home;
    private State state;
    private String node;
    private long epoch;
    private @Nullable String target;
    private final EnumSet<HostMessage> storedMessages = EnumSet.noneOf(HostMessage.class);

    /** Creates the residency of a process that is at home and has never moved. */
    public ResidencyMachine(String home) {
        this(home, home, 1);
    }

    /**
     * Creates the residency of a process that an earlier runtime of the home node managed. If the process was away, it
     * is reconnecting until its host has been asked and {@link #endMove} is called.
     *
     * @param home the home node
     * @param node the node with the live copy
     * @param epoch the epoch of the live copy
     */
    public ResidencyMachine(String home, String node, long epoch) {
        this.home = home;
        this.node = node;
        this.epoch = epoch;
        state = node.equals(home) ? State.AT_HOME : State.RECONNECTING;
        target = node.equals(home) ? null : node;
    }

    /** Returns the state of the process. */
    public State state() {
        return state;
    }

    /** Returns the node on which the live copy is. */
    public String node() {
        return node;
    }

    /** Returns the number of the live copy, from 1. */
    public long epoch() {
        return epoch;
    }

    /** Returns the target of the current move; null if the process is not moving. */
    public @Nullable String target() {
        return target;
    }

    /**
     * Begins a move.
     *
     * @throws OrderRefusedException if the process is already moving, is already on that node, or no longer exists
     */
    public void beginMove(String to) throws OrderRefusedException {
        switch (state) {
            case AT_HOME, AWAY -> {}
            case RECONNECTING -> throw new OrderRefusedException("its home node is reconnecting to " + node);
            case DEPARTING, MOVING_ON, RETURNING ->
                throw new OrderRefusedException("it is moving to " + target + " already");
            case LOST -> throw new OrderRefusedException("it is lost");
            case ENDED -> throw new OrderRefusedException("it has ended");
        }
        if (node.equals(to)) {
            throw new AlreadyThereException(to);
        }
        target = to;
        if (!to.equals(home)) {
            state = state == State.AT_HOME ? State.DEPARTING : State.MOVING_ON;
        } else {
            state = State.RETURNING;
            storedMessages.remove(HostMessage.NEEDS_HOME); // if this move fails, the program asks again
        }
    }

    /**
     * Commits the move: the target now has the live copy. Stored messages about the old copy are deleted. The move ends
     * only with {@link #endMove}. Returns the new epoch.
     */
    public long commit() {
        node = Objects.requireNonNull(target, "commit without an order");
        storedMessages.clear();
        epoch++;
        return epoch;
    }

    /**
     * Ends a move. If the move was not committed, the live copy is still on its old node.
     *
     * @return messages about the live copy that arrived during the move and that the caller must handle now
     */
    public Set<HostMessage> endMove() {
        if (!storesMessages()) {
            return Set.of();
        }
        state = node.equals(home) ? State.AT_HOME : State.AWAY;
        target = null;
        if (storedMessages.isEmpty()) {
            return Set.of();
        }
        Set<HostMessage> stored = EnumSet.copyOf(storedMessages);
        storedMessages.retainAll(EnumSet.of(HostMessage.NEEDS_HOME));
        return stored;
    }

    /**
     * Receives a message about the live copy. During a move, the message is stored, and {@link #endMove} returns it
     * later. The reason is that a moving process cannot be ordered home, and the loss of its old host may not matter
     * after the move.
     *
     * @return whether the caller must handle the message now
     */
    public boolean receive(HostMessage message) {
        if (storesMessages() || message == HostMessage.NEEDS_HOME) {
            storedMessages.add(message);
        }
        return state == State.AWAY;
    }

    /**
     * Begins to give up the stream to the host, while the live copy stays there. {@link #endMove} ends this state.
     *
     * @return false unless the process was away, and not moving
     */
    public boolean beginReconnect() {
        if (state != State.AWAY) {
            return false;
        }
        state = State.RECONNECTING;
        target = node;
        return true;
    }

    /** Returns whether the live copy has asked for its home node, and no homecoming has begun since. */
    public boolean needsHome() {
        return storedMessages.contains(HostMessage.NEEDS_HOME);
    }

    /**
     * Notes that the home node has given up its stream to the host. A break of that stream says nothing about the next
     * one.
     */
    public void forgetStream() {
        storedMessages.remove(HostMessage.STREAM_BROKEN);
    }

    private boolean storesMessages() {
        return state.isMoving() || state == State.RECONNECTING;
    }

    /** Marks the process as lost, because the node with the live copy is gone. */
    public void markLost() {
        if (state != State.ENDED) {
            state = State.LOST;
            target = null;
        }
    }

    /** Marks the process as ended. */
    public void markEnded() {
        if (state != State.LOST) {
            state = State.ENDED;
        }
        target = null;
    }
}
