package org.fulcrum.runtime.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.compat.ReasonMarks;

/** The outcome of a move. A failed move is also reported as a value, not as an exception. */
public sealed interface MoveResult {
    /**
     * The process or job runs at the target.
     *
     * @param warnings what a job may notice at its new home
     */
    record Moved(MoveCost cost, List<Reason> warnings) implements MoveResult {
        /** Copies the warnings. */
        public Moved {
            warnings = List.copyOf(warnings);
        }

        /** Creates a result without warnings. */
        public Moved(MoveCost cost) {
            this(cost, List.of());
        }
    }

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
            case Moved m -> m.cost().describe();
            case Refused r ->
                ReasonMarks.ofRefusal(r.reasons().stream().map(Reason::text).collect(Collectors.joining("; ")));
            case RolledBack r ->
                "rolled back, and continues on its old node: " + r.reason().text();
            case Lost l -> "lost: " + l.reason().text();
            case Ended e -> "ended before the move was complete";
        };
    }

    /** Returns what a job that has moved may notice at its new home. */
    default List<Reason> warnings() {
        return List.of();
    }

    /** Returns this result with warnings. A failed move has changed nothing, so it gets none. */
    default MoveResult withWarnings(List<Reason> found) {
        return this instanceof Moved moved ? new Moved(moved.cost(), found) : this;
    }

    /** Returns whether the process runs at the target. */
    default boolean succeeded() {
        return this instanceof Moved;
    }

    /** Returns one result for this move and a simultaneous move. The first failure counts, and else the sum. */
    default MoveResult plus(MoveResult other) {
        if (!(this instanceof Moved a) || !(other instanceof Moved b)) {
            return succeeded() ? other : this;
        }
        return new Moved(
                new MoveCost(
                        names(a.cost().from(), b.cost().from()),
                        names(a.cost().to(), b.cost().to()),
                        a.cost().bytes() + b.cost().bytes(),
                        Math.max(a.cost().totalMillis(), b.cost().totalMillis()),
                        Math.max(a.cost().frozenMillis(), b.cost().frozenMillis())),
                Stream.concat(a.warnings().stream(), b.warnings().stream())
                        .distinct()
                        .toList());
    }

    /** Returns one result for moves that run at the same time. */
    static CompletableFuture<MoveResult> together(List<CompletableFuture<MoveResult>> moves) {
        return moves.stream()
                .reduce((a, b) -> a.thenCombine(b, MoveResult::plus))
                .orElseThrow();
    }

    private static String names(String some, String next) {
        return Stream.of((some + "," + next).split(",")).distinct().collect(Collectors.joining(","));
    }
}
