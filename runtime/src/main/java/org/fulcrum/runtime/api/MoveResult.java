package org.fulcrum.runtime.api;

import java.util.List;
import java.util.stream.Collectors;

/** The outcome of a move. A failed move is also reported as a value, not as an exception. */
public sealed interface MoveResult {
    /** The process runs at the target. */
    record Moved(MoveCost cost) implements MoveResult {}

    /** The move did not start because the order or preflight did not allow it. The process was not changed. */
    record Refused(List<Reason> reasons) implements MoveResult {
        /** Copies the reasons. */
        public Refused {
            reasons = List.copyOf(reasons);
        }
    }

    /** The move failed before the commit. The process continues to run on the node where it was. */
    record RolledBack(Reason reason) implements MoveResult {
        /** Code of the reason if a person has cancelled the move. */
        public static final String CANCELLED = "cancelled";

        /** Returns whether a person has cancelled the move. */
        public boolean isCancelled() {
            return reason.code().equals(CANCELLED);
        }
    }

    /** The process is lost, because the node with its only live copy is gone. */
    record Lost(Reason reason) implements MoveResult {}

    /** The process ended before the move was complete. */
    record Ended() implements MoveResult {}

    /** Returns the outcome as one line for people. */
    default String describe() {
        return switch (this) {
            case Moved m ->
                "moved from %s to %s: %.1f MB, %.0f ms, frozen %.0f ms"
                        .formatted(
                                m.cost().from(),
                                m.cost().to(),
                                m.cost().bytes() / 1e6,
                                m.cost().totalMillis(),
                                m.cost().frozenMillis());
            case Refused r ->
                "refused: " + r.reasons().stream().map(Reason::text).collect(Collectors.joining("; "));
            case RolledBack r ->
                "rolled back, the process continues on its old node: "
                        + r.reason().text();
            case Lost l -> "lost: " + l.reason().text();
            case Ended e -> "ended before the move was complete";
        };
    }

    /** Returns whether the process runs at the target. */
    default boolean succeeded() {
        return this instanceof Moved;
    }
}
