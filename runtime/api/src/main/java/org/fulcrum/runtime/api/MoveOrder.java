package org.fulcrum.runtime.api;

import java.util.Objects;
import java.util.Optional;
import org.fulcrum.runtime.api.balancing.PromisedGain;

/**
 * Options of an order to move a process, and the reason for the order.
 *
 * @param allowsCpuMismatch whether the target's processor may lack instructions that the program possibly uses. If the
 *     program executes such an instruction there, SIGILL kills the program.
 * @param motive why a node orders the move automatically; empty when a person orders the move
 * @param askedBy person or node that gave the order. The home node sets this value; empty for its own orders
 * @param timing the wanted pause and the deadline
 */
public record MoveOrder(boolean allowsCpuMismatch, Optional<Motive> motive, String askedBy, MoveTiming timing) {

    /** Creates an order that has not reached the home node yet. */
    public MoveOrder(boolean allowsCpuMismatch, Optional<Motive> motive) {
        this(allowsCpuMismatch, motive, "", MoveTiming.DEFAULT);
    }

    /** The order of a person, without options: every blocker prevents the move. */
    public static final MoveOrder PLAIN = new MoveOrder(false, Optional.empty());

    /**
     * Reason for a move that a node orders automatically, and what the node expects of the move.
     *
     * @param cause cause of the move; decisions depend on this code
     * @param reason reason as one line for people, at most {@value #MAX_REASON_CHARS} characters
     * @param expectedPace speed that the target must offer the process, in seconds of its work per second
     * @param cpuDemand number of processors that the process would use
     * @param promise lets the home node compare the promised gain with the real one; may be empty
     */
    public record Motive(
            MoveCause cause, String reason, double expectedPace, double cpuDemand, Optional<PromisedGain> promise) {
        /** Max length of the reason, characters. */
        public static final int MAX_REASON_CHARS = 300;

        /** Shortens a reason that is too long. */
        public Motive {
            reason = PlainText.shortened(reason, MAX_REASON_CHARS);
            promise = Objects.requireNonNullElse(promise, Optional.empty());
        }

        /** Creates a motive without a promise. */
        public Motive(MoveCause cause, String reason, double expectedPace, double cpuDemand) {
            this(cause, reason, expectedPace, cpuDemand, Optional.empty());
        }

        /** Returns a copy with another cause. */
        public Motive withCause(MoveCause other) {
            return new Motive(other, reason, expectedPace, cpuDemand, promise);
        }
    }

    /** Returns an order that a node gives automatically. */
    public static MoveOrder automatic(Motive motive) {
        return new MoveOrder(false, Optional.of(motive));
    }

    /** Returns a copy of this order that allows a target without some instructions that the program possibly uses. */
    public MoveOrder withCpuMismatchAllowed() {
        return new MoveOrder(true, motive, askedBy, timing);
    }

    /** Returns a copy of this order with the person or node that gave it. */
    public MoveOrder withAskedBy(String asker) {
        return new MoveOrder(allowsCpuMismatch, motive, asker, timing);
    }

    /** Returns a copy of this order with another timing. */
    public MoveOrder withTiming(MoveTiming other) {
        return new MoveOrder(allowsCpuMismatch, motive, askedBy, other);
    }

    /** Returns the cause of the ordered move. */
    public MoveCause cause() {
        return motive.map(Motive::cause).orElse(MoveCause.ORDER);
    }
}
