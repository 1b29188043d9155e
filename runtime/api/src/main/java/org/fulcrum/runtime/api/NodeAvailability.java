package org.fulcrum.runtime.api;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;

/**
 * Whether a node accepts processes, and who decided that. Processes may always return to their home node.
 *
 * @param state whether the node accepts processes, and whether its processes leave
 * @param reason reason that was given with the order for this state; may be empty
 * @param orderedBy user and node that gave the order, for example {@code root@n1}; empty for a node that is open
 * @param since time of the order, measured by the clock of the node itself
 * @param remaining number of programs that must still leave
 * @param stuck programs that could not leave so far, each with the reason; at most {@value #MAX_STUCK}
 */
public record NodeAvailability(
        State state, String reason, String orderedBy, Instant since, int remaining, List<String> stuck) {
    /** Max number of programs in {@link #stuck}. */
    public static final int MAX_STUCK = 8;

    /** Max length of {@link #reason}, characters. */
    public static final int MAX_REASON_CHARS = 200;

    /** The author of a state that nobody has ordered, such as the drain of a runtime that stops. */
    public static final String ITSELF = "itself";

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss xxx");

    /** The states of a node. */
    public enum State {
        /** The node accepts processes. */
        OPEN,
        /** The node accepts no processes. The processes that run there stay. */
        CORDONED,
        /** The node accepts no processes. The processes that run there are leaving. */
        DRAINING,
        /** The node accepts no processes, and none run there. */
        DRAINED
    }

    /** Orders that change the state of a node. */
    public enum Order {
        /** Accept no more processes. */
        CORDON,
        /** Accept no more processes, and send away the processes that run on the node. */
        DRAIN,
        /** Accept processes again, and stop sending processes away. */
        OPEN
    }

    /** The default: a node that accepts processes. */
    public static final NodeAvailability OPEN = of(State.OPEN);

    /** Returns the availability of a node of which only the state is known. */
    public static NodeAvailability of(State state) {
        return new NodeAvailability(state, "", "", Instant.EPOCH, 0, List.of());
    }

    /** Copies the list. Reduces the time to whole milliseconds, because messages between nodes carry only these. */
    public NodeAvailability {
        since = Instant.ofEpochMilli(since.toEpochMilli());
        stuck = List.copyOf(stuck);
    }

    /** Returns whether the node accepts processes. */
    public boolean isOpen() {
        return state == State.OPEN;
    }

    /** Returns whether a person or Slurm has taken the node out of service. */
    public boolean isClosedByOrder() {
        return !isOpen() && !orderedBy.equals(ITSELF);
    }

    /** Returns whether the node is being drained or has been drained. */
    public boolean isDrainOrdered() {
        return state == State.DRAINING || state == State.DRAINED;
    }

    /** Returns why a program could not leave so far. Each entry of {@link #stuck} begins with a key and a colon. */
    public Optional<String> obstacleOf(ProcessKey program) {
        String start = program + ": ";
        return stuck.stream()
                .filter(line -> line.startsWith(start))
                .map(line -> line.substring(start.length()))
                .findFirst();
    }

    /** Returns a copy with a new state and with new values for the programs that must still leave. */
    public NodeAvailability withState(State newState, int newRemaining, List<String> newStuck) {
        return new NodeAvailability(newState, reason, orderedBy, since, newRemaining, newStuck);
    }

    /** Returns a text for people, such as {@code draining since 2026-11-22 12:00:00 +01:00 by root@n1: new memory}. */
    public String describe() {
        if (isOpen()) {
            return "open";
        }
        if (since.equals(Instant.EPOCH)) {
            return word();
        }
        String text =
                "%s since %s by %s".formatted(word(), TIME.format(since.atZone(ZoneId.systemDefault())), orderedBy);
        return reason.isEmpty() ? text : text + ": " + reason;
    }

    /** Returns the state in lower case. */
    public String word() {
        return state.name().toLowerCase(java.util.Locale.ROOT);
    }
}
